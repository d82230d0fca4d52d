package convert

import (
	"slices"
	"strings"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// version formats a RocketMQ version.
func (v *View) version(n wire.Version) string {
	if v.LegacyForms {
		return VersionConstant(n.String())
	}
	return n.String()
}

// VersionConstant returns the name of RocketMQ's constant for a version: V5_5_0 for 5.5.0.
func VersionConstant(version string) string {
	switch {
	case version == wire.HigherVersion.String():
		return "HIGHER_VERSION"
	case !strings.Contains(version, "."): // unknown, or before 4.0.0
		return version
	}
	return "V" + underscores.Replace(version)
}

var underscores = strings.NewReplacer(".", "_", "-", "_")

// hasUnconfirmed reports whether a member of the group is [registry.Live.Unconfirmed].
func (v *View) hasUnconfirmed(g *registry.Group) bool {
	return slices.ContainsFunc(g.Members, func(m registry.Member) bool { return v.LiveOf(m).Unconfirmed() })
}
