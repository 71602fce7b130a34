package releases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// Servers are a distributed Chroma and a Vald without data. The recording writes to both.
type Servers struct {
	// Chroma is the URL of the frontend, and Postgres that of its database.
	Chroma, Postgres string
	// ValdGateway and ValdAgents are HOST:PORT. The index has floats, 4 dimensions and the distance l2.
	ValdGateway string
	ValdAgents  []string
}

// exported is what the servers returned before their backups through the API.
type exported struct {
	Chroma contents            `json:"chroma"`
	Vald   []valdclient.Vector `json:"vald"`
}

// RecordExports adds a backup of each server to the recording of a commit, and returns the new file.
// It is not a part of Record, because no test can start these servers without their images.
func RecordExports(ctx context.Context, commit, testdata, restic string, of Servers) (file string, err error) {
	err = withTree(ctx, commit, func(name string, released tree) error {
		if err := released.build(ctx, programAgent); err != nil {
			return err
		}
		stored := data(filepath.Join(released.built, "data"))
		if err := stored.export(ctx, released.agent(restic), of); err != nil {
			return err
		}
		file = filepath.Join(testdata, name, fileExports)
		return stored.pack(ctx, file)
	})
	return file, err
}

// export fills both servers, and backs them up into one repository. Both objects have the name demo.
func (d data) export(ctx context.Context, with agent, of Servers) (err error) {
	then := exported{}
	if then.Chroma, err = fillChroma(ctx, client.New(of.Chroma)); err != nil {
		return fmt.Errorf("cannot fill the Chroma at %q, which must be empty: %w", of.Chroma, err)
	}
	if then.Vald, err = fillVald(ctx, of.ValdGateway); err != nil {
		return fmt.Errorf("cannot fill the Vald at %q, which must be empty: %w", of.ValdGateway, err)
	}
	if err := d.createRepository(ctx, with.restic); err != nil {
		return err
	}
	chroma := []string{"export", "--uid=demo-uid", "--name=demo", "--server=" + of.Chroma, "--postgres=" + of.Postgres}
	vald := []string{"export", "--uid=vald-uid", "--name=vald:demo", "--vald-gateway=" + of.ValdGateway}
	for _, address := range of.ValdAgents {
		vald = append(vald, "--vald-agent="+address)
	}
	for _, arguments := range [][]string{chroma, vald} {
		folder, err := os.MkdirTemp(with.scratch, "")
		if err != nil {
			return err
		}
		arguments = append(arguments, "--namespace=apps", "--folder="+folder)
		if _, err := with.withRepository(ctx, d.repository(), arguments...); err != nil {
			return err
		}
	}
	return writeJSON(d.answers(), then)
}

func fillChroma(ctx context.Context, chroma *client.Client) (contents, error) {
	if err := create(ctx, chroma); err != nil {
		return nil, err
	}
	if err := errors.Join(write(ctx, chroma, 0), write(ctx, chroma, 1)); err != nil {
		return nil, err
	}
	return read(ctx, chroma)
}

func fillVald(ctx context.Context, gateway string) (all []valdclient.Vector, err error) {
	vald, err := valdclient.New(gateway)
	if err != nil {
		return nil, err
	}
	defer vald.Close()
	written := records(rand.New(rand.NewPCG(1, 2)), 0, roundSize)
	for i, id := range written.IDs {
		_, unwritten := vald.Insert(ctx, valdclient.Vector{ID: id, Values: written.Embeddings[i]})
		vector, unread := vald.GetObject(ctx, id) // Vald chooses the timestamp.
		if err := cmp.Or(unwritten, unread); err != nil {
			return nil, err
		}
		all = append(all, vector)
	}
	return all, nil
}
