// Package hosts decides which hosts the checks may connect to, so that users cannot scan a network with the function.
package hosts

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// Policy of the administrator. The zero Policy refuses loopback, link-local and metadata addresses.
type Policy struct {
	allowed, denied []rule
}

// A rule names a network, a host, or all hosts below a domain.
type rule struct {
	network netip.Prefix
	// meant is the other reading of an ambiguous network.
	meant netip.Prefix
	name  string
	below bool
}

// Parse the entries of checks.hosts: each a host name, "*.<domain>", an address, or a network like 10.0.0.0/8.
func Parse(allowed, denied []string) (Policy, error) {
	var policy Policy
	var err error
	policy.allowed, err = parse("allowed", allowed)
	if err != nil {
		return Policy{}, err
	}
	policy.denied, err = parse("denied", denied)
	if err != nil {
		return Policy{}, err
	}
	// An ambiguous entry opens nothing, and closes both networks that it can mean.
	policy.allowed = slices.DeleteFunc(policy.allowed, func(r rule) bool { return r.meant.IsValid() })
	return policy, nil
}

// mappedBits come before an IPv4 address that is written as an IPv6 one.
const mappedBits = 96

// meantAsIPv4 returns 10.0.0.0/8 for ::ffff:10.0.0.0/8 or 64:ff9b::10.0.0.0/8, and nothing for a network that is not ambiguous.
// As it is written, such an entry is ::/8, which has ::1 and lacks 10.0.0.0.
func meantAsIPv4(entry string, network netip.Prefix) netip.Prefix {
	if end, err := netip.ParsePrefix(entry[strings.LastIndex(entry, ":")+1:]); err == nil && network.Addr().Is6() {
		return end
	}
	if !network.Addr().Is4In6() || network.Bits() >= mappedBits {
		return netip.Prefix{}
	}
	address := network.Addr().Unmap()
	return netip.PrefixFrom(address, min(network.Bits(), address.BitLen()))
}

// Valid tells whether Parse takes an entry.
func Valid(entry string) bool {
	_, ok := parseRule(entry)
	return ok
}

func parse(list string, entries []string) ([]rule, error) {
	rules := make([]rule, 0, len(entries))
	for index, entry := range entries {
		parsed, ok := parseRule(entry)
		if !ok {
			return nil, fmt.Errorf("cannot use checks.hosts.%s[%d]: %q must be a host name, *.<domain>, an IP address or a network", list, index, entry)
		}
		rules = append(rules, parsed)
	}
	return rules, nil
}

func parseRule(entry string) (rule, bool) {
	if network, err := netip.ParsePrefix(entry); err == nil {
		return rule{network: unmapped(network), meant: meantAsIPv4(entry, network)}, true
	}
	if address, err := netip.ParseAddr(entry); err == nil {
		// A zone is a link of one machine, and means nothing in a policy.
		address = address.Unmap()
		return rule{network: netip.PrefixFrom(address, address.BitLen())}, address.Zone() == ""
	}
	name, below := strings.CutPrefix(entry, "*.")
	name = canonical(name)
	return rule{name: name, below: below}, hostName.MatchString(name)
}

// unmapped network of IPv4 addresses that are written as IPv6 ones: addresses are compared unmapped.
func unmapped(network netip.Prefix) netip.Prefix {
	if network.Addr().Is4In6() && network.Bits() >= mappedBits {
		return netip.PrefixFrom(network.Addr().Unmap(), network.Bits()-mappedBits).Masked()
	}
	return network.Masked()
}

// canonical name: DNS has no capitals, and the dot at the end only says that the name is complete.
func canonical(name string) string { return strings.ToLower(strings.TrimSuffix(name, ".")) }

// hostName tells host names from mistyped addresses: no top-level domain is a number.
var hostName = regexp.MustCompile(`^([a-z0-9_-]+\.)*[a-z0-9_-]*[a-z_-][a-z0-9_-]*$`)

// names tells whether the rule names one of the host names.
func (r rule) names(names []string) bool {
	if r.name == "" {
		return false
	}
	return slices.ContainsFunc(names, func(name string) bool {
		name = canonical(name)
		if r.below {
			return strings.HasSuffix(name, "."+r.name)
		}
		return name == r.name
	})
}

func (r rule) contains(address netip.Addr) bool {
	return r.network.Contains(address) || r.meant.Contains(address)
}

// A ForbiddenError refuses a connection. It names no address: what a name resolves to is not for everybody.
type ForbiddenError struct {
	// Denied by the setting checks.hosts.denied. False: refused by default.
	Denied bool
}

// Error says why.
func (r *ForbiddenError) Error() string {
	if r.Denied {
		return "the setting checks.hosts.denied contains it"
	}
	return "it is a loopback, link-local, multicast or metadata address, which only the setting checks.hosts.allowed can allow"
}

// Name refuses a host by the names that it goes by, before any of them is resolved. The error is a *ForbiddenError.
func (p Policy) Name(names ...string) error {
	for _, denied := range p.denied {
		if denied.names(names) {
			return &ForbiddenError{Denied: true}
		}
	}
	return nil
}

// Address refuses a connection to an address, reached by some names. What is denied stays denied, whatever is allowed.
// The error is a *ForbiddenError.
func (p Policy) Address(address netip.Addr, names ...string) error {
	if err := p.Name(names...); err != nil {
		return err
	}
	address = address.WithZone("").Unmap()
	meant := append(embedded(address), address)
	for _, denied := range p.denied {
		if slices.ContainsFunc(meant, denied.contains) {
			return &ForbiddenError{Denied: true}
		}
	}
	for _, allowed := range p.allowed {
		if allowed.contains(address) || allowed.names(names) {
			return nil
		}
	}
	if slices.ContainsFunc(meant, refusedByDefault) {
		return &ForbiddenError{Denied: false}
	}
	return nil
}
