package chart

import (
	"net"
	"net/url"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
)

// URL of the database, without credentials.
func (p Postgres) URL() string {
	address := url.URL{
		Scheme: "postgres", Host: net.JoinHostPort(p.Host, strconv.Itoa(int(p.Port))), Path: p.Database,
		RawQuery: url.Values{"sslmode": {p.SSLMode}}.Encode(),
	}
	return address.String()
}

// PostgresOf a Pod of the sysdb. The spec can name another database, while the function refuses that change.
func PostgresOf(pod corev1.PodSpec) (Postgres, bool) {
	for _, container := range pod.Containers {
		flags := map[string]string{}
		for word := range strings.FieldsSeq(strings.Join(container.Command, " ")) {
			name, value, _ := strings.Cut(word, "=")
			flags[name] = value
		}
		port, err := strconv.ParseInt(flags["--db-port"], 10, 32)
		if err != nil {
			continue
		}
		for _, variable := range container.Env {
			if from := variable.ValueFrom; variable.Name == "POSTGRES_PASSWORD" && from != nil && from.SecretKeyRef != nil {
				return Postgres{
					Host: flags["--db-address"], Port: int32(port), Database: flags["--db-name"], SSLMode: flags["--ssl-mode"],
					Secret: from.SecretKeyRef.Name, CASecret: postgresCAOf(pod),
				}, true
			}
		}
	}
	return Postgres{}, false
}

func postgresCAOf(pod corev1.PodSpec) string {
	for _, volume := range pod.Volumes {
		if volume.Name == volumePostgresCA && volume.Secret != nil {
			return volume.Secret.SecretName
		}
	}
	return ""
}

// hidePassword takes the password of Postgres out of the arguments, which each process on the Node can read. The sysdb also logs them.
func hidePassword(container *applycorev1.ContainerApplyConfiguration) {
	const inURL, inFlag, file = ":$(POSTGRES_PASSWORD)@", `--password="$POSTGRES_PASSWORD"`, "/dev/shm/pgpass"
	set := func(name, value string) { container.WithEnv(applycorev1.EnvVar().WithName(name).WithValue(value)) }
	for i, argument := range container.Args {
		if strings.Contains(argument, inURL) {
			container.Args[i] = strings.Replace(argument, inURL, "@", 1)
			set("PGPASSWORD", "$(POSTGRES_PASSWORD)")
		}
	}
	// The sysdb pastes its flag into a connection string, which overrides PGPASSWORD. If the password there is empty, its driver reads the file.
	for i, script := range container.Command {
		if strings.Contains(script, inFlag) {
			container.Command[i] = `echo "*:*:*:*:$POSTGRES_PASSWORD" >"$PGPASSFILE" && ` + strings.Replace(script, inFlag, `--password="''"`, 1)
			set("PGPASSFILE", file)
		}
	}
}
