package controllers

import "log/slog"

// logger returns the logger for the lines about one network.
func (r *Reconciler) logger(namespace, name string) *slog.Logger {
	return r.Log.With(slog.String("namespace", namespace), slog.String("name", name))
}
