# Restricts a file in datadog/ to one cluster, and adds the cluster to its names. An empty name changes nothing.
# The files do not group by the cluster's tag instead, because a monitor would then ignore the series that lack it.
#
#   jq --arg cluster prod -f datadog-cluster.jq datadog/monitors.json

def tag: "kube_cluster_name:\($cluster)";

# A query asks for logs, monitors or metrics.
def restrict:
  if startswith("source:") then "\(.) \(tag)"
  elif startswith("tag:") then "\(.) tag:\"\(tag)\""
  else gsub("(?<metric>:posnet[.][a-z_.]+)[{]"; "\(.metric){\(tag),") | gsub(",[*][}]"; "}")
  end;

def field:
  if .key == "tags" then .value += [tag]
  elif (.value | type) != "string" then .
  elif .key == "query" or .key == "query_string" then .value |= restrict
  elif .key == "name" or .key == "title" then .value |= sub("^posnet"; "posnet (\($cluster))")
  else .
  end;

if $cluster == "" then . else walk(if type == "object" then with_entries(field) else . end) end
