package main

// Reading a Raft's fields with reflection, whatever their names and however they are nested.

import (
	"reflect"
	"slices"
	"strings"

	"workshop.local/adapter/hooks"
)

// A fieldPath leads from a value to one of its fields, through structs, pointers and interfaces.
type fieldPath []step

type step struct {
	in    reflect.Type
	field int
}

// follow looks behind pointers and interfaces. The result is invalid for nil.
func follow(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	return value
}

func (p fieldPath) from(value reflect.Value) reflect.Value {
	for _, step := range p {
		if value = follow(value); !value.IsValid() || value.Type() != step.in {
			return reflect.Value{}
		}
		value = value.Field(step.field)
	}
	return follow(value)
}

func (p fieldPath) String() string {
	var names []string
	for _, step := range p {
		names = append(names, step.in.Field(step.field).Name)
	}
	return strings.Join(names, ".")
}

func isAtomic(t reflect.Type) bool {
	return t.PkgPath() == "sync/atomic" && (strings.Contains(strings.ToLower(t.Name()), "int") || t.Name() == "Value")
}

func isInteger(t reflect.Type) bool {
	return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 || isAtomic(t) && t.Name() != "Value" && !strings.HasPrefix(t.Name(), "Pointer")
}

func integer(value reflect.Value) (n int, ok bool) {
	if value.IsValid() && isAtomic(value.Type()) {
		value = follow(value.FieldByName("v"))
	}
	switch {
	case value.CanInt():
		return int(value.Int()), true
	case value.CanUint():
		return int(value.Uint()), true
	}
	return 0, false
}

// pathsIn lists the fields of a type, and those of the Raft's own structs in it, that are not such structs themselves.
// If a value is given, it also looks behind interfaces.
func pathsIn(t reflect.Type, value reflect.Value, above fieldPath) (paths []fieldPath, types []reflect.Type) {
	if value = follow(value); value.IsValid() {
		t = value.Type()
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || t.Name() != "" && !strings.HasPrefix(t.PkgPath()+"/", hooks.RaftModule+"/") {
		return []fieldPath{above}, []reflect.Type{t}
	}
	if slices.ContainsFunc(above, func(s step) bool { return s.in == t }) { // a pointer back
		return nil, nil
	}
	for i := range t.NumField() {
		var field reflect.Value
		if value.IsValid() {
			field = value.Field(i)
		}
		morePaths, moreTypes := pathsIn(t.Field(i).Type, field, append(slices.Clone(above), step{t, i}))
		paths, types = append(paths, morePaths...), append(types, moreTypes...)
	}
	return paths, types
}

// A source is a field of the Raft, or a field in each element of one of its slices.
type source struct {
	field, inElement fieldPath
}

// A cell is the value of a field, if that is an integer or a command.
type cell struct {
	number   int
	isNumber bool
	command  command
}

func cellOf(value reflect.Value) (c cell) {
	if c.number, c.isNumber = integer(value); value.IsValid() && value.Type() == reflect.TypeFor[command]() {
		c.command = command(value.String())
	}
	return c
}

// read returns one cell for a plain field, and one for each element of a slice.
func (s source) read(raft raft) (cells []cell) {
	value := s.field.from(reflect.ValueOf(raft))
	if value.Kind() != reflect.Slice {
		return []cell{cellOf(value)}
	}
	cells = make([]cell, value.Len())
	for i := range cells {
		cells[i] = cellOf(s.inElement.from(value.Index(i)))
	}
	return cells
}

// sourcesIn names them like "commitIndex" and "log.entries[].Term".
func sourcesIn(raft raft) map[string]source {
	sources := map[string]source{}
	canMatter := func(t reflect.Type) bool { return isInteger(t) || isAtomic(t) || t.Kind() == reflect.Interface }
	paths, types := pathsIn(reflect.TypeOf(raft), reflect.ValueOf(raft), nil)
	for i, path := range paths {
		if canMatter(types[i]) {
			sources[path.String()] = source{field: path}
		} else if types[i].Kind() == reflect.Slice && types[i].Elem().Kind() != reflect.Uint8 {
			inElements, elementTypes := pathsIn(types[i].Elem(), reflect.Value{}, nil)
			for j, inElement := range inElements {
				if canMatter(elementTypes[j]) {
					sources[strings.TrimSuffix(path.String()+"[]."+inElement.String(), ".")] = source{path, inElement}
				}
			}
		}
	}
	return sources
}
