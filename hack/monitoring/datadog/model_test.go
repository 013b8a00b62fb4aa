package datadog_test

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file is a model of Datadog's queries. It follows these pages of docs.datadoghq.com:
//
//	dashboards/functions/{interpolation,rollup,exclusion,rate}
//	metrics/guide/interpolation-the-fill-modifier-explained
//	metrics/custom_metrics/type_modifiers
//
// It has one network, and panics at a function that it does not know.

// line has values by their second.
type line map[int]float64

// stored is what the agent has sent of one series. A distribution has one for each bucket, which counts its new values.
type stored struct {
	metric, pod string
	bound       float64 // the upper one of a bucket
	samples     line
}

// view is a time range of the stored series.
type view struct {
	series   []*stored
	from, to int
	step     int    // Datadog's interval for the length of the range
	pod      string // the group that is read of a query by pod
}

// evaluate returns the points of an expression.
func (v view) evaluate(expression string) line {
	terms := map[string]line{}
	formula := query.ReplaceAllStringFunc(expression, func(text string) string {
		name := fmt.Sprint("q", len(terms))
		terms[name] = v.term(query.FindStringSubmatch(text))
		return name
	})
	tree, err := parser.ParseExpr(formula)
	if err != nil {
		panic(err)
	}
	return v.compute(tree, terms)
}

// term aggregates each series over time, fills its gaps, and then aggregates over the series.
func (v view) term(q []string) line {
	aggregation, metric, by, modifiers := q[1], q[2]+q[3], q[5], q[6]
	if percent, isPercentile := strings.CutPrefix(aggregation, "p"); isPercentile {
		return v.percentile(metric, number(percent)/100)
	}

	fill, overTime := "last", "avg" // the default is linear, which is the same after the last sample
	if strings.Contains(modifiers, ".as_") {
		fill, overTime = "null", "sum"
	}
	fill, limit := modifier(modifiers, "fill", fill, 300)
	overTime, width := modifier(modifiers, "rollup", overTime, v.step)
	width = max(width, v.step)
	if fill == "null" {
		limit = 0
	}

	points := map[int][]float64{}
	for _, s := range v.series {
		if s.metric != metric || (strings.Contains(by, "pod_name") && s.pod != v.pod) {
			continue
		}
		intervals := map[int][]float64{}
		for at, value := range s.samples {
			if at >= v.from-limit && at < v.to {
				intervals[at/width*width] = append(intervals[at/width*width], value)
			}
		}
		for begin, values := range intervals {
			for at := begin; at <= begin+limit && (at == begin || intervals[at] == nil); at += width {
				points[at] = append(points[at], combine(overTime, values))
			}
		}
	}

	result := line{}
	for at, values := range points {
		if at+width > v.from && at < v.to {
			result[at] = combine(aggregation, values)
		}
	}
	return result
}

// percentile returns one point for the whole range: the bound of the bucket that reaches a share of the values.
func (v view) percentile(metric string, share float64) line {
	upTo := map[float64]float64{}
	for _, s := range v.series {
		for at, value := range s.samples {
			if s.metric == metric && at >= v.from && at < v.to {
				upTo[s.bound] += value
			}
		}
	}
	for _, bound := range slices.Sorted(maps.Keys(upTo)) {
		if upTo[bound] > share*upTo[math.Inf(1)] {
			return line{v.from: bound}
		}
	}
	return nil
}

// modifier returns the arguments of a modifier such as .fill(last,30), or the defaults.
func modifier(modifiers, name, method string, seconds int) (string, int) {
	found := regexp.MustCompile(name + `\(([a-z]*),?(\d*)\)`).FindStringSubmatch(modifiers)
	if found == nil {
		return method, seconds
	}
	return cmp.Or(found[1], method), int(number(cmp.Or(found[2], strconv.Itoa(seconds))))
}

func (v view) compute(tree ast.Expr, terms map[string]line) line {
	result := line{}
	switch e := tree.(type) {
	case *ast.Ident:
		return terms[e.Name]
	case *ast.ParenExpr:
		return v.compute(e.X, terms)
	case *ast.BasicLit:
		for at := v.from / 3600 * 3600; at < v.to; at += v.step {
			result[at] = number(e.Value)
		}
	case *ast.BinaryExpr:
		right := v.compute(e.Y, terms)
		for at, a := range v.compute(e.X, terms) {
			if b, ok := right[at]; ok {
				result[at] = map[token.Token]float64{token.ADD: a + b, token.SUB: a - b, token.MUL: a * b, token.QUO: a / b}[e.Op]
			}
		}
	case *ast.CallExpr:
		return v.call(e.Fun.(*ast.Ident).Name, v.compute(e.Args[0], terms), v.compute(e.Args[len(e.Args)-1], terms))
	}
	return result
}

func (v view) call(function string, points, limit line) line {
	result := line{}
	for at := v.from / v.step * v.step; at < v.to; at += v.step {
		value, exists := points[at]
		switch function {
		case "default_zero":
			exists = true
		case "cutoff_min":
			exists = exists && value >= limit[at]
		case "clamp_max":
			value = min(value, limit[at])
		case "diff":
			before, hasBefore := points[at-v.step]
			value, exists = value-before, exists && hasBefore
		default:
			panic("the model lacks " + function)
		}
		if exists {
			result[at] = value
		}
	}
	return result
}

// reduce returns one value for a line, or NaN if it is empty.
func (l line) reduce(aggregation string) float64 {
	var values []float64
	for _, at := range slices.Sorted(maps.Keys(l)) {
		values = append(values, l[at])
	}
	if len(values) == 0 {
		return math.NaN()
	}
	return combine(aggregation, values)
}

func combine(aggregation string, values []float64) (result float64) {
	switch aggregation {
	case "min":
		return slices.Min(values)
	case "max":
		return slices.Max(values)
	case "last", "percentile":
		return values[len(values)-1]
	case "avg":
		return combine("sum", values) / float64(len(values))
	}
	for _, value := range values {
		result += value
	}
	return result
}

func number(text string) float64 {
	value, err := strconv.ParseFloat(text, 64)
	if err != nil {
		panic(err)
	}
	return value
}
