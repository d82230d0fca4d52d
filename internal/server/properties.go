package server

import (
	"log/slog"

	"fingerpost/internal/kvfile"
)

// propertiesFile is the file in which the settings are saved.
type propertiesFile struct {
	*kvfile.File
	saveStatus *saveStatus
	log        *slog.Logger // nil during the first Load, at startup
	unlock     func() error // nil until Save has locked the file
}

// Load reads the file. If the file is corrupt, Load restores it from its backup and returns a warning.
func (p *propertiesFile) Load() ([]byte, string, error) {
	data, warning, err := p.File.Load()
	if err != nil {
		return nil, "", p.saveStatus.record(err)
	}
	if warning != "" && p.log != nil {
		// At startup the caller logs the warning. Later callers do not, so log it here.
		p.log.Warn(warning)
	}
	return data, warning, nil
}

// Save saves the file and records the result. The first call locks the file.
func (p *propertiesFile) Save(text []byte) (err error) {
	if p.unlock == nil {
		if p.unlock, err = lockFile(p.Path(), "configStorePath", p.log); err != nil {
			return p.saveStatus.record(err)
		}
	}
	return p.saveStatus.runAndRecord(func() error { return p.File.Save(text) })
}

// close unlocks the file.
func (p *propertiesFile) close() {
	if p.unlock != nil {
		_ = p.unlock()
	}
}
