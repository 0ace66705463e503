// The files that a failed run leaves beside the nodes' logs and data.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

func writeLines[T any](path string, items []T) error {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	for _, it := range items {
		if err := encoder.Encode(it); err != nil {
			return err
		}
	}
	return os.WriteFile(path, text.Bytes(), 0o644)
}

// draw saves Porcupine's page for one key, and returns its path. Below the operations it shows
// the writes that were not done, and the faults of that time.
func draw(folder string, ofKey []operation, episodes []episode, timeout time.Duration) (string, error) {
	model := modelOf(ofKey[0].Request.Key)
	_, info := porcupine.CheckOperationsVerbose(model, forChecker(ofKey), timeout)
	var notes []porcupine.Annotation
	for _, it := range ofKey {
		if it.Reply.Outcome == notDone && it.Request.Kind != get {
			notes = append(notes, porcupine.Annotation{
				Tag:   fmt.Sprintf("%s, n%d", it.Interface, it.Node),
				Start: int64(it.Call), End: int64(it.Return),
				Description: describe(it.Request, it.Reply),
			})
		}
	}
	for _, e := range episodes {
		overlaps := func(it operation) bool { return it.Call <= e.End && e.Start <= it.Return }
		if slices.ContainsFunc(ofKey, overlaps) {
			notes = append(notes, porcupine.Annotation{
				Tag: "fault", Start: int64(e.Start), End: int64(e.End),
				Description: e.Fault + " " + e.Victims,
			})
		}
	}
	info.AddAnnotations(notes)
	path := filepath.Join(folder, strings.ReplaceAll(ofKey[0].Request.Key, ":", "-")+".html")
	return path, porcupine.VisualizePath(model, info, path)
}
