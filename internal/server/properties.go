package server

import (
	"log/slog"

	"fingerpost/internal/kvfile"
)

// propertiesFile is the file of the settings.
type propertiesFile struct {
	*kvfile.File
	saveStatus *saveStatus
	log        *slog.Logger // nil until the server has started; then Load's caller logs the note
	unlock     func() error // since the first Save
}

// Load reads the file. If it is broken, Load restores it from its backup.
func (p *propertiesFile) Load() ([]byte, string, error) {
	data, note, err := p.File.Load()
	if err != nil {
		return nil, "", p.saveStatus.record(err)
	}
	if note != "" && p.log != nil {
		p.log.Warn(note) // read for a change while running: nobody else logs it
	}
	return data, note, nil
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
