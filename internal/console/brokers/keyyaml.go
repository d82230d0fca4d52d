package brokers

import (
	"errors"
	"slices"

	"go.yaml.in/yaml/v4"
)

// maxYAMLNodes bounds what the YAML library decodes. It compares all keys of a mapping with each other, and keeps an
// error for each equal pair.
const maxYAMLNodes = 500

// unmarshalKeyFile is like [yaml.Unmarshal], but of a large file it decodes only the fields that can hold the key.
func unmarshalKeyFile(text string, into any) error {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		return err
	}
	if nodesLeft(&document, maxYAMLNodes) >= 0 {
		return yaml.Unmarshal([]byte(text), into)
	}

	root := document.Content[0]
	if root.Kind == yaml.MappingNode {
		root.Content = keyFields(root)
	}
	if nodesLeft(root, maxYAMLNodes) < 0 {
		return errors.New("too many values")
	}
	return root.Decode(into)
}

// keyFields returns the names and values in a mapping that are the key's, or merge another mapping.
func keyFields(mapping *yaml.Node) (content []*yaml.Node) {
	for field := range slices.Chunk(mapping.Content, 2) {
		if slices.Contains([]string{"accessKey", "secretKey", "<<"}, field[0].Value) {
			content = append(content, field...)
		}
	}
	return content
}

// nodesLeft subtracts the nodes of a tree from budget. It follows aliases, and stops when the budget is negative.
func nodesLeft(node *yaml.Node, budget int) int {
	if node == nil || budget < 0 {
		return budget
	}
	budget = nodesLeft(node.Alias, budget-1)
	for _, child := range node.Content {
		budget = nodesLeft(child, budget)
	}
	return budget
}
