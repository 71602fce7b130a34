package v1alpha1

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// This file converts the status that earlier releases have stored, and names the Objects that they have created.

// Roles of the two Objects in the first release. The function replaces these Objects.
const (
	FormerRolePVC    = "claim"
	FormerRoleLedger = "ledger"
)

// FormerPVCObjectName is the name of the Object with the role FormerRolePVC.
func FormerPVCObjectName(chroma string) string { return chroma + "-claim" }

// FormerLedgerObjectName is the name of the Object with the role FormerRoleLedger.
func FormerLedgerObjectName(chroma string) string { return chroma + "-ledger" }

// UnmarshalJSON moves claimUID, acceptedClaim and dataBefore into the fields that replace them, so the next write of the
// status has each value once. It also reads the components of the first release, which are a map.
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
	s.DataAttempt = cmp.Or(s.DataAttempt, attemptIn(s.DataBefore))
	s.ClaimUID, s.AcceptedClaim, s.DataBefore = "", "", ""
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

// attemptIn reads dataBefore, which has the version record as the JSON of a status. Nil: the text has no record.
func attemptIn(text string) *DataAttempt {
	text, isSent := strings.CutPrefix(text, "sent ")
	var opened ChromaStatus
	if text == "" || json.Unmarshal([]byte(text), &opened) != nil || opened.DataRecord == "" {
		return nil
	}
	attempt := &DataAttempt{
		State: "Recorded", Record: opened.DataRecord, Product: opened.DataProduct, Versions: opened.DataVersions,
		Ahead: opened.DataAhead, IncidentsSettled: opened.DataIncidentsSettled, RecoveryImage: opened.RecoveryImage,
	}
	if isSent {
		attempt.State = "Sent"
	}
	return attempt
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
