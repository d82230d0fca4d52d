package overview

import (
	"errors"
	"fmt"
	"slices"

	"fingerpost/internal/text/lang"
)

// Offline returns the names and addresses of all brokers that left and are not back, sorted.
func (d *Diagnosis) Offline() []string {
	return d.members(func(x *finding) []string { return x.offline })
}

func (d *Diagnosis) members(of func(*finding) []string) (names []string) {
	for i := range d.findings {
		names = append(names, of(&d.findings[i])...)
	}
	slices.Sort(names)
	return names
}

// CheckHasBrokers fails if this server has no broker, although it had some or a peer has.
func (d *Diagnosis) CheckHasBrokers() error {
	if d.hasNoBrokers {
		return d.headlineError()
	}
	return nil
}

// CheckTopics fails if clients cannot use some topics.
func (d *Diagnosis) CheckTopics() error {
	if slices.ContainsFunc(d.findings, func(x finding) bool { return x.Level == bad && x.Topics > 0 }) {
		return d.headlineError()
	}
	return nil
}

// CheckBrokers fails if brokers left and are not back, or are suspended.
func (d *Diagnosis) CheckBrokers() error {
	if names := d.Offline(); len(names) > 0 {
		return fmt.Errorf("%s went offline; offline brokers: %d", names[0], len(names))
	}
	if names := d.members(func(x *finding) []string { return x.suspended }); len(names) > 0 {
		return fmt.Errorf("%s is suspended; suspended brokers: %d", names[0], len(names))
	}
	return nil
}

// headlineError names no topics, because health checks are shown to everybody.
func (d *Diagnosis) headlineError() error {
	return errors.New(d.Answer(Reader{Language: lang.English}).Answer.Text)
}
