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
	structType reflect.Type
	field      int
}

// dereference follows all pointers and interfaces. The result is invalid for nil.
func dereference(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	return value
}

// valueIn returns the field at the end of the path. The result is invalid if a nil or another type is in the way.
func (p fieldPath) valueIn(value reflect.Value) reflect.Value {
	for _, step := range p {
		value = dereference(value)
		if !value.IsValid() || value.Type() != step.structType {
			return reflect.Value{}
		}
		value = value.Field(step.field)
	}
	return dereference(value)
}

func (p fieldPath) String() string {
	var names []string
	for _, step := range p {
		names = append(names, step.structType.Field(step.field).Name)
	}
	return strings.Join(names, ".")
}

// isAtomic reports whether t is an integer type of sync/atomic, its Value, or its Pointer, whose name contains "int".
func isAtomic(t reflect.Type) bool {
	return t.PkgPath() == "sync/atomic" && (strings.Contains(strings.ToLower(t.Name()), "int") || t.Name() == "Value")
}

func isInteger(t reflect.Type) bool {
	if isAtomic(t) {
		return t.Name() != "Value" && !strings.HasPrefix(t.Name(), "Pointer")
	}
	return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64
}

func asInt(value reflect.Value) (n int, ok bool) {
	if value.IsValid() && isAtomic(value.Type()) {
		value = dereference(value.FieldByName("v")) // the private field in which sync/atomic keeps the value
	}

	switch {
	case value.CanInt():
		return int(value.Int()), true
	case value.CanUint():
		return int(value.Uint()), true
	}
	return 0, false
}

// isRaftStruct reports whether t is a struct that is anonymous, or declared in the Raft's module.
func isRaftStruct(t reflect.Type) bool {
	isInModule := strings.HasPrefix(t.PkgPath()+"/", hooks.RaftModule+"/")
	return t.Kind() == reflect.Struct && (t.Name() == "" || isInModule)
}

// pathsIn lists the leaf fields of t and their types, descending only into the Raft's own structs. above is the path
// that has led to t. If value is valid, pathsIn also descends into what its interfaces hold.
func pathsIn(t reflect.Type, value reflect.Value, above fieldPath) (paths []fieldPath, types []reflect.Type) {
	value = dereference(value)
	if value.IsValid() {
		t = value.Type()
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	if !isRaftStruct(t) {
		return []fieldPath{above}, []reflect.Type{t}
	}
	isCycle := slices.ContainsFunc(above, func(s step) bool { return s.structType == t })
	if isCycle {
		return nil, nil
	}

	for i := range t.NumField() {
		var field reflect.Value
		if value.IsValid() {
			field = value.Field(i)
		}

		path := append(slices.Clone(above), step{structType: t, field: i})
		morePaths, moreTypes := pathsIn(t.Field(i).Type, field, path)
		paths = append(paths, morePaths...)
		types = append(types, moreTypes...)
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
	c.number, c.isNumber = asInt(value)
	if value.IsValid() && value.Type() == reflect.TypeFor[command]() {
		c.command = command(value.String())
	}
	return c
}

// read returns one cell for a plain field, and one for each element of a slice.
func (s source) read(raft raft) (cells []cell) {
	value := s.field.valueIn(reflect.ValueOf(raft))
	if value.Kind() != reflect.Slice {
		return []cell{cellOf(value)}
	}

	cells = make([]cell, value.Len())
	for i := range cells {
		cells[i] = cellOf(s.inElement.valueIn(value.Index(i)))
	}
	return cells
}

// sourcesIn returns the fields that may hold a number or a command, by names such as "commitIndex" and
// "log.entries[].Term".
func sourcesIn(raft raft) map[string]source {
	sources := map[string]source{}
	paths, types := pathsIn(reflect.TypeOf(raft), reflect.ValueOf(raft), nil)
	for i, path := range paths {
		t := types[i]
		if mayHoldCell(t) {
			sources[path.String()] = source{field: path}
		} else if t.Kind() == reflect.Slice && t.Elem().Kind() != reflect.Uint8 {
			addElementSources(sources, path, t.Elem())
		}
	}
	return sources
}

func addElementSources(sources map[string]source, slice fieldPath, element reflect.Type) {
	paths, types := pathsIn(element, reflect.Value{}, nil)
	for i, path := range paths {
		if !mayHoldCell(types[i]) {
			continue
		}

		name := slice.String() + "[]"
		if len(path) > 0 {
			name += "." + path.String()
		}
		sources[name] = source{field: slice, inElement: path}
	}
}

func mayHoldCell(t reflect.Type) bool {
	return isInteger(t) || isAtomic(t) || t.Kind() == reflect.Interface
}
