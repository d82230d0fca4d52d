package api

// ConfigItem is one setting.
type ConfigItem struct {
	Key     string `json:"key" example:"scanNotActiveBrokerInterval"`
	Value   string `json:"value" example:"5000"`
	Default string `json:"default" example:"5000"`
	// Source is the source of the value: default, file, env, flag or runtime.
	Source string `json:"source" enums:"default,file,env,flag,runtime" example:"default"`
	// Type is bool, int, duration, size, string, list or words.
	Type string `json:"type" example:"int"`
	// Range describes the allowed values.
	Range string `json:"range,omitempty" example:"100–600000"`
	// Mutable is whether PATCH can change the setting. Others are read only at the start.
	Mutable bool `json:"mutable"`
	// Doc is the description in English.
	Doc string `json:"doc" example:"milliseconds between two checks for brokers whose heartbeats have stopped"`
	// Deprecated is whether the setting exists only for compatibility with earlier releases.
	Deprecated bool `json:"deprecated,omitempty"`

	// Deprecated: RestartRequired is whether a changed value takes effect only at the next start.
	RestartRequired bool `json:"restartRequired"`
	// Deprecated: Secret is whether the value is hidden.
	Secret bool `json:"secret,omitempty"`
	// Deprecated: DocZH is the description in Chinese.
	DocZH string `json:"docZh,omitempty"`
}

// Config is a list of all settings.
type Config struct {
	Page
	Items []ConfigItem `json:"items"`
}

// ConfigUpdate is the response to a change of settings.
type ConfigUpdate struct {
	// Applied are the keys that were changed.
	Applied []string `json:"applied" example:"scanNotActiveBrokerInterval"`
	// Unchanged are the keys that already had the value.
	Unchanged []string `json:"unchanged"`
	// Overridden are applied keys that an environment variable or a flag sets again at the
	// next start.
	Overridden []string `json:"overridden"`
	DryRun     bool     `json:"dryRun,omitempty"`
	Revision   string   `json:"revision" example:"k7f2mq3a.1842"`

	// Deprecated: RestartRequired are the keys that were saved and take effect at the next start.
	RestartRequired []string `json:"restartRequired,omitzero"`
}
