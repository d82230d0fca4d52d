package api

// Version describes the running server.
type Version struct {
	Name      string `json:"name" example:"fingerpost"`
	Version   string `json:"version" example:"1.0.0"`
	Commit    string `json:"commit,omitempty" example:"3b6a2ff"`
	GoVersion string `json:"goVersion" example:"go1.26.8"`
	// Epoch identifies the process. Revisions of different epochs cannot be compared.
	Epoch     string `json:"epoch" example:"k7f2mq3a"`
	StartedAt *Time  `json:"startedAt,omitempty" swaggertype:"string" format:"date-time"`
	// UptimeMillis is the time since the start.
	UptimeMillis int64 `json:"uptimeMillis" example:"86400000"`
	// Compatibility is the version of Apache RocketMQ that the server is compatible with.
	Compatibility string `json:"compatibility" example:"5.5.0"`
	// Environment is the setting productEnvName.
	Environment string `json:"environment,omitempty" example:"center"`
	// Addresses are where brokers and clients reach the server.
	Addresses Addresses `json:"addresses"`

	// Deprecated: BuiltAt is the time of the commit.
	BuiltAt *Time `json:"builtAt,omitempty" swaggertype:"string" format:"date-time"`
}

// Addresses are addresses of the remoting port.
type Addresses struct {
	// Local is for programs on the server's machine.
	Local string `json:"local" example:"127.0.0.1:9876"`
	// Remote is for other machines and for containers. It is absent if only the server's machine can
	// connect.
	Remote string `json:"remote,omitempty" example:"10.0.3.17:9876"`
}

// WhoAmI describes the authenticated caller.
type WhoAmI struct {
	// Principal is a name such as token:ops, user:ops or anonymous.
	Principal string `json:"principal" example:"token:ops"`
	// Role is none, viewer, registrar or admin.
	Role string `json:"role" enums:"none,viewer,registrar,admin" example:"admin"`
	// Brokers are the patterns of broker names that a registrar may register.
	Brokers []string `json:"brokers" example:"bridge-*"`
	// Topics are the patterns of the topics that these brokers may have.
	Topics []string `json:"topics" example:"Orders"`
	// Method is anonymous, token, basic, session or certificate.
	Method string `json:"method" enums:"anonymous,token,basic,session,certificate" example:"token"`
	// SessionEndsAt is when the session expires if it is not used.
	SessionEndsAt *Time `json:"sessionEndsAt,omitempty" swaggertype:"string" format:"date-time"`
	// TokenFile is the file with the administrator token. Only callers on the server's machine are
	// told.
	TokenFile string `json:"tokenFile,omitempty" example:"/home/ops/.local/state/fingerpost/admin-token"`
	// LinkCommand is a command that prints a link to sign in. Only callers on the server's machine are
	// told.
	LinkCommand string `json:"linkCommand,omitempty" example:"fingerpost ui"`
	// Traffic is whether the server asks brokers for their traffic, as a console does. ReadOnly is
	// whether it shows what other name servers have, which cannot be changed here.
	Traffic  bool `json:"traffic,omitempty"`
	ReadOnly bool `json:"readOnly,omitempty"`
}

// SignInLink is a link to the dashboard that signs in once.
type SignInLink struct {
	URL       string `json:"url" example:"http://127.0.0.1:8876/ui/#/?signin=fp_pVnq"`
	ExpiresAt *Time  `json:"expiresAt" swaggertype:"string" format:"date-time"`
}

// Login is the body of a login: a token, a name and a password, or the secret of a link.
type Login struct {
	Link     string `json:"link,omitempty" validate:"max=512"`
	Token    string `json:"token,omitempty" validate:"max=512"`
	Name     string `json:"name,omitempty" validate:"max=255"`
	Password string `json:"password,omitempty" validate:"max=512"`
}

// Health is the JSON response of a probe.
type Health struct {
	// Status is ok or failing.
	Status string  `json:"status" enums:"ok,failing" example:"ok"`
	Checks []Check `json:"checks"`
}

// Check is the result of one check of a probe.
type Check struct {
	Name string `json:"name" example:"kv-persist"`
	OK   bool   `json:"ok"`
	// Detail says why the check failed.
	Detail string `json:"detail,omitempty"`
}
