package overview

import (
	"errors"
	"fmt"
	"slices"

	"fingerpost/internal/text/lang"
)

// OfflineBrokerLabels returns "name at address" for each broker that went offline and has not
// returned.
func (d *Diagnosis) OfflineBrokerLabels() (labels []string) {
	for i := range d.findings {
		labels = append(labels, d.findings[i].offlineMembers...)
	}
	return labels
}

// CheckHasBrokers fails if no broker is registered here, although this server had brokers earlier or a peer has some.
func (d *Diagnosis) CheckHasBrokers() error {
	if d.allBrokersAreMissing {
		return d.headlineError()
	}
	return nil
}

// CheckTopics fails if clients cannot use some topics.
func (d *Diagnosis) CheckTopics() error {
	if slices.ContainsFunc(d.findings, func(x finding) bool { return x.Level == levelBad && x.Topics > 0 }) {
		return d.headlineError()
	}
	return nil
}

// CheckBrokers fails if brokers are offline, or are suspended because they fail health probes. The
// error names only the broker with the most important problem.
func (d *Diagnosis) CheckBrokers() error {
	var suspended []string
	for i := range d.findings {
		x := &d.findings[i]
		if len(x.offlineMembers) > 0 && suspended == nil {
			return fmt.Errorf("%s went offline; offline brokers: %d", x.offlineMembers[0], len(d.OfflineBrokerLabels()))
		}
		suspended = append(suspended, x.suspendedMembers...)
	}
	if suspended != nil {
		return fmt.Errorf("%s is suspended; suspended brokers: %d", suspended[0], len(suspended))
	}
	return nil
}

// headlineError returns the overview's headline as an error. Health checks need no authentication,
// so it renders the headline for a viewer who may not see topic names.
func (d *Diagnosis) headlineError() error {
	return errors.New(d.Render(Viewer{Language: lang.English}).Answer.Text)
}
