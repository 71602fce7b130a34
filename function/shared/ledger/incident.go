package ledger

import (
	"crypto/sha256"
	"encoding/base32"
	"strconv"
	"strings"
)

// Incident identifies what made the version unknown: an image on a Pod. Users type its code, which ends with the serial
// of the first record that has the incident. Serials only rise, so that no two incidents have the same code.
func Incident(pvcUID, podUID, image string) string {
	return digest("pod", pvcUID, podUID, image)
}

// code of an incident as users type it.
func code(incident string, serial int64) string {
	return incident + "-" + strconv.FormatInt(serial, 10)
}

// isCodeOf says whether a code belongs to an incident.
func isCodeOf(code, incident string) bool { return strings.HasPrefix(code, incident+"-") }

// isCode says whether a text can be the code of an incident, ours or the original operator's: short, and without
// anything that separates codes.
func isCode(text string) bool {
	const longest = 63
	return text != "" && len(text) <= longest && strings.IndexFunc(text, func(r rune) bool {
		return !strings.ContainsRune("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.", r)
	}) < 0
}

// digest of parts in eight characters: lowercase letters and 2 to 7, which are not mistaken for one another.
func digest(parts ...string) string {
	hash := sha256.New()
	for _, part := range parts {
		// The length keeps "a","bc" apart from "ab","c".
		hash.Write([]byte(strconv.Itoa(len(part)) + ":" + part))
	}
	const bytesOfEightCharacters = 5
	return strings.ToLower(base32.StdEncoding.EncodeToString(hash.Sum(nil)[:bytesOfEightCharacters]))
}
