package copying

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/plugin/job/tenants"
)

// knownTenants is what the cluster says about the tenants of the source. A URL has no field.
type knownTenants struct {
	all []string
	err error
	// limited says that the user has given a token which does not open the whole server.
	limited bool
}

// leftOut returns the tenants that the user has not chosen. Without a choice, the report has the default.
func (k knownTenants) leftOut(chosen []string, copied transfer.Report) []string {
	return slices.DeleteFunc(slices.Clone(k.all), func(name string) bool {
		return slices.Contains(chosen, name) || slices.Contains(copied.Tenants, name)
	})
}

// toChoose are the tenants that stop a copy if they have collections.
func (k knownTenants) toChoose(chosen []string) []string {
	if len(chosen) > 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(k.all), func(name string) bool { return name == transfer.DefaultTenant })
}

// mayMissSome says whether a copy has read the default tenant without a choice, and nobody can tell whether the source has others.
func (k knownTenants) mayMissSome(chosen []string, copied transfer.Report) bool {
	return k.all == nil && !k.limited && len(chosen) == 0 && !copied.AllTenants && slices.Equal(copied.Tenants, []string{transfer.DefaultTenant})
}

// listTenants asks the cluster, because the API of Chroma cannot list them. Only --all-tenants needs an answer.
func (o *options) listTenants(ctx context.Context) (known knownTenants) {
	s := o.source
	if s.view == nil || s.view.Distributed() && len(o.choice.Tenants) > 0 { // The user has chosen, so a Job is too much.
		return known
	}
	with := tenants.Options{AgentImage: o.agentImage}
	if !o.allTenants {
		with.Timeout = 30 * time.Second
	}
	if s.view.Distributed() {
		fmt.Fprintf(o.Streams.ErrOut, "listing the tenants of %s with a Job\n", s)
	}
	if with.Token, known.err = s.ownToken(ctx, o.Getenv); known.err == nil {
		known.all, known.err = tenants.List(ctx, s.cluster, s.view, with)
	}
	refusal, _ := errors.AsType[cluster.ServerError](known.err)
	known.limited = with.Token != "" && refusal.Code == http.StatusUnauthorized // The server itself refuses an invalid token.
	return known
}

// refuseUnchosen tenants with the two commands that choose. The first has no --yes, because the user has not confirmed losses in other tenants.
func (o *options) refuseUnchosen(names []string) error {
	command := func(words []string, choice ...string) string {
		words = slices.Concat(words, choice)
		for i := range words {
			words[i] = finding.Quote(words[i])
		}
		return "kubectl chroma copy " + strings.Join(words, " ")
	}
	unconfirmed := slices.DeleteFunc(slices.Clone(o.typed), func(word string) bool { return word == "--yes" })
	return exit.Errorf(exit.Usage, "nothing was written, because %s. Choose the tenants with one of these commands:\n  %s\n  %s",
		printable(transfer.UnchosenError{Tenants: names}.Error()), command(unconfirmed, "--all-tenants"), command(o.typed, "--tenant="+transfer.DefaultTenant))
}

// typedWords are the arguments and flags of the user, without credentials.
func typedWords(flags *pflag.FlagSet, args []string) []string {
	words := slices.Clone(args)
	flags.Visit(func(flag *pflag.Flag) {
		switch list, isList := flag.Value.(pflag.SliceValue); {
		case flag.Name == "token", flag.Name == "password", flag.Name == "server" && strings.Contains(flag.Value.String(), "@"):
		case isList:
			for _, value := range list.GetSlice() {
				words = append(words, "--"+flag.Name+"="+value)
			}
		case flag.Value.String() == flag.NoOptDefVal && flag.NoOptDefVal != "":
			words = append(words, "--"+flag.Name)
		default:
			words = append(words, "--"+flag.Name+"="+flag.Value.String())
		}
	})
	return words
}
