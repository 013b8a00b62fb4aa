package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/cog/variants"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

const (
	// grey is the colour of what is neither good nor bad, because it is unknown or not in use.
	grey = "#808080"
	// noData is what a panel shows while its source is down.
	noData = "No data"
)

// series are the lines of one query; the legend may name labels, as in {{pod}}.
type series struct{ legend, expr string }

func ref(i int) string { return string(rune('A' + i)) }

func overTime(all []series) []cog.Builder[variants.Dataquery] {
	out := make([]cog.Builder[variants.Dataquery], 0, len(all))
	for i, s := range all {
		out = append(out, prometheus.NewDataqueryBuilder().RefId(ref(i)).Datasource(source).
			EditorMode(prometheus.QueryEditorModeCode).Expr(s.expr).LegendFormat(s.legend).Range())
	}
	return out
}

// now asks for the last value only. A range would show the last one of a network that is long gone.
func now(all []series) []cog.Builder[variants.Dataquery] {
	out := make([]cog.Builder[variants.Dataquery], 0, len(all))
	for i, s := range all {
		out = append(out, prometheus.NewDataqueryBuilder().RefId(ref(i)).Datasource(source).
			EditorMode(prometheus.QueryEditorModeCode).Expr(s.expr).LegendFormat(s.legend).Instant())
	}
	return out
}

// step is where the colour changes: from this value upwards.
type step struct {
	from   float64
	colour string
}

func colours(first string, steps ...step) *dashboard.ThresholdsConfigBuilder {
	all := []dashboard.Threshold{{Color: first}}
	for _, s := range steps {
		all = append(all, dashboard.Threshold{Value: &s.from, Color: s.colour})
	}
	return dashboard.NewThresholdsConfigBuilder().Mode(dashboard.ThresholdsModeAbsolute).Steps(all)
}

// judged colours values from zero up. Grafana gives the lowest colour also to a missing value, so that one is grey.
func judged(first string, steps ...step) *dashboard.ThresholdsConfigBuilder {
	return colours(grey, append([]step{{0, first}}, steps...)...)
}

// plain is for values that are neither good nor bad.
func plain() *dashboard.ThresholdsConfigBuilder { return colours("text") }

// word is what a value means, and its colour.
type word struct{ value, text, colour string }

func words(all ...word) []dashboard.ValueMapping {
	m := dashboard.ValueMap{Type: dashboard.MappingTypeValueToText, Options: map[string]dashboard.ValueMappingResult{}}
	for i, w := range all {
		m.Options[w.value] = dashboard.ValueMappingResult{Text: &w.text, Color: &w.colour, Index: cog.ToPtr(int32(i))}
	}
	return []dashboard.ValueMapping{{ValueMap: &m}}
}

// number is one or a few large values.
func number(title, about, unit string, all ...series) *stat.PanelBuilder {
	b := stat.NewPanelBuilder().Title(title).Description(about).Datasource(source).Targets(now(all)).
		Unit(unit).Thresholds(judged("text")).ColorScheme(byThreshold()).NoValue(noData).
		Text(fontSize(22)).WideLayout(false).
		ColorMode(common.BigValueColorModeValue).GraphMode(common.BigValueGraphModeNone).
		JustifyMode(common.BigValueJustifyModeCenter).Orientation(common.VizOrientationAuto).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"}).Values(false).Fields(""))
	if len(all) > 1 {
		b.TextMode(common.BigValueTextModeValueAndName)
	}
	return b
}

// fontSize fixes the size of a number's values, in pixels. Grafana would otherwise fill the panel with "No data".
func fontSize(value float64) *common.VizTextDisplayOptionsBuilder {
	return common.NewVizTextDisplayOptionsBuilder().TitleSize(13).ValueSize(value)
}

// verdict is a number that is shown as a word on its colour; on grey if there is none.
func verdict(title, about, expr string, all ...word) *stat.PanelBuilder {
	return number(title, about, "none", series{title, expr}).Mappings(words(all...)).Thresholds(colours(grey)).
		ColorMode(common.BigValueColorModeBackgroundSolid).TextMode(common.BigValueTextModeValue)
}

func byThreshold() *dashboard.FieldColorBuilder {
	return dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdThresholds)
}

func legend() *common.VizLegendOptionsBuilder {
	return common.NewVizLegendOptionsBuilder().ShowLegend(true).DisplayMode(common.LegendDisplayModeList).
		Placement(common.LegendPlacementBottom).Calcs([]string{})
}

func tooltip() *common.VizTooltipOptionsBuilder {
	return common.NewVizTooltipOptionsBuilder().Mode(common.TooltipDisplayModeMulti).Sort(common.SortOrderDescending)
}

// chart shows series over time, from zero up. Without points, Grafana would not draw a value between two gaps.
func chart(title, about, unit string, all ...series) *timeseries.PanelBuilder {
	return timeseries.NewPanelBuilder().Title(title).Description(about).Datasource(source).Targets(overTime(all)).
		Unit(unit).Thresholds(plain()).AxisSoftMin(0).
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdPaletteClassic)).
		DrawStyle(common.GraphDrawStyleLine).LineWidth(2).FillOpacity(0).ShowPoints(common.VisibilityModeAuto).PointSize(3).
		Legend(legend()).Tooltip(tooltip())
}

// rare is a chart of what is normally zero. Grafana would give a flat line an axis up to 100.
func rare(title, about, unit string, all ...series) *timeseries.PanelBuilder {
	return chart(title, about, unit, all...).AxisSoftMax(1)
}

// stacked are series that add up to something.
func stacked(title, about, unit string, all ...series) *timeseries.PanelBuilder {
	return chart(title, about, unit, all...).FillOpacity(40).
		Stacking(common.NewStackingConfigBuilder().Mode(common.StackingModeNormal).Group("A"))
}

// bounded is a chart with a dashed line at each step.
func bounded(b *timeseries.PanelBuilder, steps ...step) *timeseries.PanelBuilder {
	return b.Thresholds(colours("transparent", steps...)).
		ThresholdsStyle(common.NewGraphThresholdsStyleConfigBuilder().Mode(common.GraphThresholdsStyleModeDashed))
}

// history shows in words how states followed each other, a line for each series. Its colour is fixed: coloured by
// thresholds, Grafana would replace each state by its threshold, and ignore the words.
func history(title, about string, all []word, s series) *statetimeline.PanelBuilder {
	fixed := dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdFixed).FixedColor(grey)
	return statetimeline.NewPanelBuilder().Title(title).Description(about).Datasource(source).Targets(overTime([]series{s})).
		Unit("none").ColorScheme(fixed).Mappings(words(all...)).
		FillOpacity(80).LineWidth(0).ShowValue(common.VisibilityModeAuto).MergeValues(true).
		Legend(legend().ShowLegend(false)).Tooltip(tooltip())
}
