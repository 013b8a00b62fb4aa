package payments

import "github.com/posnet/posnet/hack/bench/internal/figure"

// betterTable divides the figures of this build by those of the transport that is better for CometBFT.
type betterTable struct{ table *figure.Table }

func (b *benchmark) newBetterTable(part string) betterTable {
	return betterTable{b.sheet.Table(part+"/better", "against the better transport of CometBFT",
		figure.Column("this", b.this.Name), figure.Column("own", "its own"), figure.Column("libp2p", "libp2p"),
		figure.Column("better", "the better"), figure.Column("ratio", b.this.Name+" / the better"))}
}

// add adds the rows of one load. Each system has a value for each of [loadFigures].
func (t betterTable) add(key, title string, fixedRate bool, this, own, libp2p []float64) {
	transports := []string{"its own", "libp2p"}
	for i, f := range loadFigures {
		rivals := []float64{own[i], libp2p[i]}
		best := f.better.Best(rivals)
		offered := fixedRate && f.better == figure.More // the load sets this rate, not the system
		if best < 0 || offered {
			continue
		}

		row := t.table.Add(key+"/"+f.key, title+": "+f.title,
			this[i], rivals[0], rivals[1], rivals[best], figure.Ratio(this[i], rivals[best]))
		row.Remark = transports[best]
	}
}
