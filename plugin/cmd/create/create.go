// Package create is kubectl chroma create: the first manifest of a Chroma.
package create

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/render"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

type options struct {
	change.Options
	wish   wish
	apply  bool
	output string
	files  render.Files
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{Factory: f}
	command := &cobra.Command{
		Use:   "create NAME",
		Short: "Print or apply the manifest of a new Chroma",
		Long: `Print the manifest of a Chroma. With --apply, the command creates the Chroma, and prints the next commands.
It never changes an existing Chroma. It refuses a manifest that lint would refuse, and a size that cannot work. Without --input, an image from
a mirror only gets a warning, because the settings of your installation can allow it.

With --vectors and --dimension, the command estimates the memory and the size of the volume. Otherwise the Chroma gets 2Gi of
memory and a volume of 10Gi. Add --collections if you have more than a few: each one needs memory, however small it is.

The volume and the memory grow with the data, up to --max-size and --max-memory. With the value none, a size stays fixed.

The Chroma requires a token, and has one client, app. The Secret NAME-client-app gets its token and the address, for envFrom.
With --tokens, the server also accepts the tokens of token create, and starts when you have created the first one.

With --backup-secret, the same manifest brings the data back after a disaster. The flag also
sets spec.backup.continuous, which saves new writes every 10 seconds. And it sets spec.backup.keep, so that the repository
does not grow for ever: the last 3 backups stay, and 7 daily, 4 weekly and 6 monthly ones.

--mode distributed needs --postgres and --bucket. The command then sizes the compactors and the query services for
--vectors, and spreads the components over two Nodes. Such a Chroma has no volume, and no continuous backup.

If kubectl apply does not know a field of the manifest, upgrade function-chroma or remove the line.`,
		Example: `  # A manifest for a million vectors
  kubectl chroma create demo --vectors 1000000 --dimension 768 > demo.yaml

  # A distributed Chroma
  kubectl chroma create big --mode distributed --vectors 100000 \
    --dimension 384 --postgres postgres.databases --bucket vectors

  # A Chroma for a team
  kubectl chroma create team --tls-secret team-tls \
    --backup-secret team-backup --gateway --apply`,
		Args:              factory.Arguments(1, 1, "a name"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(command *cobra.Command, args []string) error {
			o.wish.name = args[0]
			if err := o.validate(command.Flags()); err != nil {
				return exit.With(exit.Usage, err)
			}
			return o.run(command.Context(), command.Flag("input").Value.String() != "")
		},
	}
	flags, w := command.Flags(), &o.wish
	flags.BoolVar(&o.apply, "apply", false, "create the Chroma instead of printing it")
	flags.StringVar(&w.mode, "mode", modeSingleNode, "`mode` of the Chroma: single-node or distributed")
	flags.StringVar(&w.stores.postgres, "postgres", "",
		"`host` of Postgres, or a URL like postgres://HOST:5432/sysdb?sslmode=require")
	flags.StringVar(&w.stores.bucket, "bucket", "", "`name` of the bucket of a distributed Chroma")
	flags.StringVar(&w.stores.endpoint, "s3-endpoint", "", "`URL` of the store with the bucket; without it, AWS")
	flags.StringVar(&w.stores.region, "s3-region", "", "`region` of the bucket; without it, us-east-1")
	flags.StringVar(&w.size, "size", "", "`size` of the volume, like 10Gi")
	flags.StringVar(&w.memory, "memory", "", "`size` of the server's memory, like 4Gi")
	flags.StringVar(&w.cpu, "cpu", "", "`amount` of CPU that the server requests, like 2 or 500m; without it, 250m")
	flags.StringVar(&w.maxSize, "max-size", "", "`size` to which the volume may grow, or none; without it, ten times its size")
	flags.StringVar(&w.maxMemory, "max-memory", "", "`size` to which the memory may grow, or none; without it, four times the memory")
	flags.StringVar(&w.image, "image", "", "`image` of the server, or a version of the official one; without it, the default of the installation")
	flags.BoolVar(&w.tokens, "tokens", false, "also accept the tokens that you keep in the Secret NAME-tokens")
	flags.StringVar(&w.tlsSecret, "tls-secret", "", "`name` of a Secret with a certificate")
	flags.StringVar(&w.backupSecret, "backup-secret", "", "`name` of a Secret with a repository for backups")
	flags.StringVar(&w.schedule, "schedule", "0 3 * * *", "when to back up, in the format of `cron`")
	flags.BoolVar(&w.gateway, "gateway", false, "hold requests while the server restarts")
	flags.Int64Var(&w.data.vectors, "vectors", 0, "`number` of vectors in all collections")
	flags.Int64Var(&w.data.collections, "collections", 1, "`number` of collections in all tenants and databases")
	flags.Int64Var(&w.data.dimension, "dimension", 0, "`number` of dimensions of a vector")
	flags.Int64Var(&w.data.documentBytes, "document-bytes", sizing.UsualDocument, "average `number` of bytes in a document")
	for name, example := range map[string]string{"vectors": "1000000", "collections": "100", "dimension": "768", "document-bytes": "4000"} {
		factory.SetExample(flags, name, example)
	}
	factory.OneOf(flags, &o.output, "output", "o", "print the manifest as `yaml|json`, also with --apply", terminal.YAML, terminal.JSON)
	o.files.AddInputFlag(flags)
	o.AddFlags(flags)
	return command
}

func (o *options) validate(flags *pflag.FlagSet) error {
	problems := []error{o.wish.validate(), o.validateMode(flags)}
	switch {
	case flags.Changed("vectors") != flags.Changed("dimension"):
		problems = append(problems, errors.New("the estimate needs both --vectors and --dimension, like --vectors 1000000 --dimension 768. "+
			"The dimension is the length of one vector of your embedding model"))
	case flags.Changed("vectors"):
		problems = append(problems, o.wish.data.validate())
	}
	if flags.Changed("image") {
		problems = append(problems, change.CheckImage(o.wish.image))
	}
	// An unset variable of a script must not omit a protection.
	for _, name := range []string{"tls-secret", "backup-secret"} {
		if flag := flags.Lookup(name); flag.Changed && flag.Value.String() == "" {
			problems = append(problems, fmt.Errorf("--%s is empty: name a Secret", name))
		}
	}
	for _, pair := range [][2]string{
		{"schedule", "backup-secret"}, {"document-bytes", "vectors"}, {"collections", "vectors"},
	} {
		if flags.Changed(pair[0]) && !flags.Changed(pair[1]) {
			problems = append(problems, fmt.Errorf("--%s needs --%s", pair[0], pair[1]))
		}
	}
	if o.DryRun == "server" && !o.apply {
		problems = append(problems, errors.New("--dry-run=server needs --apply"))
	}
	return errors.Join(problems...)
}

func (o *options) validateMode(flags *pflag.FlagSet) error {
	ofMode := map[string][]string{
		modeSingleNode:  {"size", "memory", "cpu", "max-size", "max-memory"},
		modeDistributed: {"postgres", "bucket", "s3-endpoint", "s3-region"},
	}
	if ofMode[o.wish.mode] == nil {
		return errors.New("--mode must be single-node or distributed")
	}
	for mode, names := range ofMode {
		if at := slices.IndexFunc(names, flags.Changed); mode != o.wish.mode && at >= 0 {
			return fmt.Errorf("--%s needs --mode %s", names[at], mode)
		}
	}
	if o.wish.isDistributed() {
		return o.wish.stores.validate()
	}
	return nil
}

func (o *options) run(ctx context.Context, hasInput bool) error {
	// Printing needs no cluster, so the manifest has only the namespace of the flag.
	out, manifest := o.Streams.Out, o.wish.manifest(o.NamespaceFlag()).Object
	text, err := yaml.Marshal(manifest)
	if err != nil {
		return fmt.Errorf("cannot encode the manifest: %w", err)
	}
	if err := o.lint(ctx, text, hasInput); err != nil {
		return err
	}
	for _, note := range o.wish.notes() {
		_, _ = fmt.Fprintln(o.Streams.ErrOut, "note: "+note)
	}
	if o.apply {
		if o.output != "" { // A file then gets only the manifest.
			o.Streams.Out = o.Streams.ErrOut
		}
		if err := o.Run(ctx, o.decide); err != nil || o.output == "" {
			return err
		}
	}
	return terminal.Document(out, cmp.Or(o.output, terminal.YAML), manifest)
}

func (o *options) decide(ctx context.Context) (change.Action, error) {
	client, namespace, err := o.ClientAndNamespace()
	if err != nil {
		return change.Action{}, err
	}
	o.Cluster = client
	w, object := o.wish, o.wish.manifest(namespace)
	switch found, err := client.Find(ctx, cluster.Chroma(), namespace, w.name); {
	case cluster.NoKind(err):
		return change.Action{}, exit.Errorf(exit.Unhealthy, "the cluster does not know the kind Chroma. To see what it lacks: kubectl chroma check")
	case err != nil:
		return change.Action{}, err
	case found != nil:
		return change.Action{}, exit.Errorf(exit.Refused, "%s exists, and is unchanged. Choose another name, or change it: kubectl edit chroma %s",
			change.Name(found), change.Arguments(found))
	}
	// These reads only improve the advice, so an error counts as no answer.
	exists := func(kind schema.GroupVersionKind, name string) (is, known bool) {
		found, err := client.Find(ctx, kind, namespace, name)
		return found != nil, err == nil
	}
	var next []string
	question := ""
	if is, _ := exists(cluster.PersistentVolumeClaim(), chroma.PVCName(w.name)); is && !w.isDistributed() {
		question = fmt.Sprintf("PVC %s exists. Open its data with the image and the access of the new Chroma?", chroma.PVCName(w.name))
	}
	lacks := func(secret string) bool {
		if secret == "" {
			return false
		}
		is, known := exists(cluster.Secret(), secret)
		return known && !is
	}
	if w.isDistributed() && lacks(w.postgresSecret()) {
		next = append(next, fmt.Sprintf("kubectl create secret generic %s -n %s "+
			"--from-literal=username=USER --from-literal=password=PASSWORD", w.postgresSecret(), namespace))
	}
	if w.isDistributed() && lacks(w.storageSecret()) {
		next = append(next, fmt.Sprintf("kubectl create secret generic %s -n %s "+
			"--from-literal=accessKeyId=ID --from-literal=secretAccessKey=KEY", w.storageSecret(), namespace))
	}
	if lacks(w.tlsSecret) {
		next = append(next, fmt.Sprintf("kubectl create secret tls %s -n %s --cert tls.crt --key tls.key", w.tlsSecret, namespace))
	}
	if lacks(w.backupSecret) {
		next = append(next, fmt.Sprintf("kubectl create secret generic %s -n %s --from-env-file=backup.env", w.backupSecret, namespace))
	}
	if w.tokens {
		next = append(next, "kubectl chroma token create "+change.Arguments(object)+" CLIENT")
	}
	next = append(next, "kubectl chroma status "+change.Arguments(object)+" -w",
		"give the address and the token to your application: envFrom: [{secretRef: {name: "+chroma.ClientSecretName(w.name, firstClient)+"}}]")
	return change.Action{
		Question: question, Next: strings.Join(next, "\nnext: "),
		Write: func(ctx context.Context) error { return o.Create(ctx, object) },
	}, nil
}
