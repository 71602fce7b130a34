// Command csi is a CSI driver for the cluster tests. Each volume is a file with an ext4 disk. The files are on XFS, which clones a file
// at one moment: the clone is a snapshot.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/timestamppb"
	registration "k8s.io/kubelet/pkg/apis/pluginregistration/v1"
)

// name of the driver, as the StorageClass has it.
const name = "disk.csi.test"

type driver struct {
	csi.UnimplementedIdentityServer
	csi.UnimplementedControllerServer
	csi.UnimplementedNodeServer
	registration.UnsafeRegistrationServer
	folder string
}

// The arguments are a new folder for the disks, and the socket. The kubelet finds a socket in /var/lib/kubelet/plugins_registry.
func main() {
	log.Fatal(serve(os.Args[1], os.Args[2]))
}

func serve(folder, socket string) error {
	if err := run(`mkdir -p $1; truncate -s 20G $1.xfs; mkfs.xfs -q $1.xfs; mount -o loop,discard $1.xfs $1`, folder); err != nil {
		return err
	}
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	d, server := driver{folder: folder}, grpc.NewServer()
	csi.RegisterIdentityServer(server, d)
	csi.RegisterControllerServer(server, d)
	csi.RegisterNodeServer(server, d)
	registration.RegisterRegistrationServer(server, d)
	return server.Serve(listener)
}

func run(script string, arguments ...string) error {
	output, err := exec.Command("sh", append([]string{"-ec", script, "sh"}, arguments...)...).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("cannot run %q with %q: %w: %s", script, arguments, err, output)
		log.Print(err)
	}
	return err
}

// disk is the file of a volume or a snapshot.
func (d driver) disk(id string) string { return filepath.Join(d.folder, id) }

// clone a disk, unless an earlier call did. It returns a time right before the clone.
func (d driver) clone(from, to string) (time.Time, error) {
	if info, err := os.Stat(d.disk(to)); err == nil {
		return info.ModTime(), nil
	}
	source, err := os.Open(d.disk(from))
	if err != nil {
		return time.Time{}, err
	}
	defer source.Close()
	target, err := os.Create(d.disk(to + ".new"))
	if err != nil {
		return time.Time{}, err
	}
	defer target.Close()
	began := time.Now()
	return began, errors.Join(
		unix.IoctlFileClone(int(target.Fd()), int(source.Fd())),
		os.Chtimes(target.Name(), began, began),
		os.Rename(target.Name(), d.disk(to)),
	)
}

func (driver) GetInfo(context.Context, *registration.InfoRequest) (*registration.PluginInfo, error) {
	return &registration.PluginInfo{Type: registration.CSIPlugin, Name: name, SupportedVersions: []string{"1.0.0"}}, nil
}

func (driver) NotifyRegistrationStatus(_ context.Context, status *registration.RegistrationStatus) (*registration.RegistrationStatusResponse, error) {
	log.Print("the kubelet answers: ", status)
	return &registration.RegistrationStatusResponse{}, nil
}

func (driver) GetPluginInfo(context.Context, *csi.GetPluginInfoRequest) (*csi.GetPluginInfoResponse, error) {
	return &csi.GetPluginInfoResponse{Name: name, VendorVersion: "1"}, nil
}

func (driver) GetPluginCapabilities(context.Context, *csi.GetPluginCapabilitiesRequest) (*csi.GetPluginCapabilitiesResponse, error) {
	return &csi.GetPluginCapabilitiesResponse{Capabilities: []*csi.PluginCapability{{Type: &csi.PluginCapability_Service_{
		Service: &csi.PluginCapability_Service{Type: csi.PluginCapability_Service_CONTROLLER_SERVICE},
	}}}}, nil
}

func (driver) Probe(context.Context, *csi.ProbeRequest) (*csi.ProbeResponse, error) {
	return &csi.ProbeResponse{}, nil
}

func (driver) ControllerGetCapabilities(context.Context, *csi.ControllerGetCapabilitiesRequest) (*csi.ControllerGetCapabilitiesResponse, error) {
	out := &csi.ControllerGetCapabilitiesResponse{}
	for _, can := range []csi.ControllerServiceCapability_RPC_Type{
		csi.ControllerServiceCapability_RPC_CREATE_DELETE_VOLUME, csi.ControllerServiceCapability_RPC_CREATE_DELETE_SNAPSHOT,
	} {
		out.Capabilities = append(out.Capabilities, &csi.ControllerServiceCapability{
			Type: &csi.ControllerServiceCapability_Rpc{Rpc: &csi.ControllerServiceCapability_RPC{Type: can}},
		})
	}
	return out, nil
}

func (d driver) CreateVolume(_ context.Context, r *csi.CreateVolumeRequest) (*csi.CreateVolumeResponse, error) {
	size, err := r.GetCapacityRange().GetRequiredBytes(), error(nil)
	if snapshot := r.GetVolumeContentSource().GetSnapshot(); snapshot != nil {
		_, err = d.clone(snapshot.SnapshotId, r.Name)
	} else {
		err = run(`[ -e $1 ] || { truncate -s $2 $1.new; mkfs.ext4 -q $1.new; mv $1.new $1; }`, d.disk(r.Name), strconv.FormatInt(size, 10))
	}
	return &csi.CreateVolumeResponse{Volume: &csi.Volume{VolumeId: r.Name, CapacityBytes: size, ContentSource: r.VolumeContentSource}}, err
}

func (d driver) DeleteVolume(_ context.Context, r *csi.DeleteVolumeRequest) (*csi.DeleteVolumeResponse, error) {
	return &csi.DeleteVolumeResponse{}, os.RemoveAll(d.disk(r.VolumeId))
}

func (d driver) CreateSnapshot(_ context.Context, r *csi.CreateSnapshotRequest) (*csi.CreateSnapshotResponse, error) {
	at, err := d.clone(r.SourceVolumeId, r.Name)
	return &csi.CreateSnapshotResponse{Snapshot: &csi.Snapshot{
		SnapshotId: r.Name, SourceVolumeId: r.SourceVolumeId, CreationTime: timestamppb.New(at), ReadyToUse: true,
	}}, err
}

func (d driver) DeleteSnapshot(_ context.Context, r *csi.DeleteSnapshotRequest) (*csi.DeleteSnapshotResponse, error) {
	return &csi.DeleteSnapshotResponse{}, os.RemoveAll(d.disk(r.SnapshotId))
}

func (driver) NodeGetInfo(context.Context, *csi.NodeGetInfoRequest) (*csi.NodeGetInfoResponse, error) {
	return &csi.NodeGetInfoResponse{NodeId: "node"}, nil
}

func (driver) NodeGetCapabilities(context.Context, *csi.NodeGetCapabilitiesRequest) (*csi.NodeGetCapabilitiesResponse, error) {
	return &csi.NodeGetCapabilitiesResponse{}, nil
}

func (d driver) NodePublishVolume(_ context.Context, r *csi.NodePublishVolumeRequest) (*csi.NodePublishVolumeResponse, error) {
	return &csi.NodePublishVolumeResponse{}, run(`mkdir -p $2; mountpoint -q $2 || mount -o loop $1 $2`, d.disk(r.VolumeId), r.TargetPath)
}

func (driver) NodeUnpublishVolume(_ context.Context, r *csi.NodeUnpublishVolumeRequest) (*csi.NodeUnpublishVolumeResponse, error) {
	return &csi.NodeUnpublishVolumeResponse{}, run(`! mountpoint -q $1 || umount $1; rm -rf --one-file-system $1`, r.TargetPath)
}
