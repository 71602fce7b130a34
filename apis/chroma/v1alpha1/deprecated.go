package v1alpha1

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// This file has the names and the stored forms of earlier releases. They keep working.

const (
	// AnnotationAcceptClaim has the same effect as AnnotationAcceptPVC.
	//
	// Deprecated: use AnnotationAcceptPVC.
	AnnotationAcceptClaim = Group + "/accept-claim"
	// AcceptNewClaimPrefix begins the value that asks for an empty PVC.
	//
	// Deprecated: use AcceptNewPVCPrefix.
	AcceptNewClaimPrefix = AcceptNewPVCPrefix
	// RoleClaim is the role that the first release gave the Object of the PVC.
	//
	// Deprecated: use RolePVC, or FormerRolePVC for the objects of the first release.
	RoleClaim = FormerRolePVC
)

// Roles of the two Objects in the first release. The function replaces these Objects.
const (
	FormerRolePVC    = "claim"
	FormerRoleLedger = "ledger"
)

// FormerPVCObjectName is the name of the Object with the role FormerRolePVC.
func FormerPVCObjectName(chroma string) string { return chroma + "-claim" }

// FormerLedgerObjectName is the name of the Object with the role FormerRoleLedger.
func FormerLedgerObjectName(chroma string) string { return chroma + "-ledger" }

// ClaimName of the PVC with the data.
//
// Deprecated: use PVCName.
func ClaimName(chroma string) string { return PVCName(chroma) }

// ClaimObjectName is the name that the first release gave the Object of the PVC.
//
// Deprecated: use PVCObjectName, or FormerPVCObjectName for the objects of the first release.
func ClaimObjectName(chroma string) string { return FormerPVCObjectName(chroma) }

// UnmarshalJSON also reads the status that the first release stored. It has claimUID and acceptedClaim instead of pvcUID and
// acceptedPVC, and its components are a map.
func (s *ChromaStatus) UnmarshalJSON(text []byte) error {
	type withoutMethods ChromaStatus
	stored := struct {
		*withoutMethods

		Components json.RawMessage `json:"components"`
	}{withoutMethods: (*withoutMethods)(s)}
	if err := json.Unmarshal(text, &stored); err != nil {
		return fmt.Errorf("cannot read the status: %w", err)
	}
	s.PVCUID, s.AcceptedPVC = cmp.Or(s.PVCUID, s.ClaimUID), cmp.Or(s.AcceptedPVC, s.AcceptedClaim)
	if len(stored.Components) == 0 {
		return nil
	}
	var err error
	s.Components, err = componentsOf(stored.Components)
	if err != nil {
		return fmt.Errorf("cannot read status.components: %w", err)
	}
	return nil
}

// componentsOf a list, or of a map by name.
func componentsOf(text []byte) ([]ComponentStatus, error) {
	var list []ComponentStatus
	if !bytes.HasPrefix(text, []byte("{")) {
		err := json.Unmarshal(text, &list)
		return list, err
	}
	var byName map[string]ComponentStatus
	err := json.Unmarshal(text, &byName)
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		component := byName[name]
		component.Name = name
		list = append(list, component)
	}
	return list, err
}

// SetDeprecatedFields gives claimUID and acceptedClaim the values of the fields that replace them.
func (s *ChromaStatus) SetDeprecatedFields() { s.ClaimUID, s.AcceptedClaim = s.PVCUID, s.AcceptedPVC }
