package arguments

// CommandTenants is the command of Tenants.
const CommandTenants = "tenants"

// Tenants lists the tenants of a distributed Chroma. It reads the same variables as Export.
type Tenants struct {
	Postgres string `help:"URL of the database, without credentials." required:""`
}

func (*Tenants) name() string { return CommandTenants }
