package desired_test

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	corev1 "k8s.io/api/core/v1"
)

// gatewayAPI publishes the schema of HTTPRoute. The test downloads it, so it is not a dependency in go.mod.
const gatewayAPI = "sigs.k8s.io/gateway-api@v1.7.1"

// The CRD's CEL rules need an API server: see TestClusterAcceptsTheSpecsOfTheProductionPage.
func TestTheSpecsOfTheProductionPageFitTheCRD(t *testing.T) {
	t.Parallel()
	crd := strictSchema(t, "../../config/crd/posnet.dev_posnetworks.yaml", "v1alpha1")
	specs, _ := productionExamples(t)
	for _, spec := range specs {
		if err := crd.Validate(decode[any](t, spec)); err != nil {
			t.Errorf("%v, in\n%s", err, spec)
		}
	}
	if crd.Validate(decode[any](t, "spec: {api: {ingres: {}}}")) == nil {
		t.Error("a misspelled field is accepted")
	}
}

func TestTheRouteOfTheProductionPageFitsTheGatewayAPI(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("downloads " + gatewayAPI)
	}
	download := exec.CommandContext(t.Context(), "go", "mod", "download", "-json", gatewayAPI)
	download.Dir = t.TempDir() // outside this module, whose go.sum must not change
	out, err := download.Output()
	if err != nil {
		t.Fatalf("download %s: %v\n%s", gatewayAPI, err, out)
	}
	module := decode[struct{ Dir string }](t, string(out))

	_, routes := productionExamples(t)
	for _, route := range routes {
		group, version, _ := strings.Cut(decode[struct{ APIVersion string }](t, route).APIVersion, "/")
		crd := strictSchema(t, filepath.Join(module.Dir, "config/crd/standard", group+"_httproutes.yaml"), version)
		if err := crd.Validate(decode[any](t, route)); err != nil {
			t.Error(err)
		}
	}
}

func TestTheRouteOfTheProductionPageLeadsToTheAPI(t *testing.T) {
	t.Parallel()
	type backend struct {
		Name string
		Port int32
	}
	objects, err := allObjects(input(network(t, "web", `{}`)))
	if err != nil {
		t.Fatal(err)
	}
	var ready []backend // ports that lead only to ready pods
	for _, o := range objects {
		if service, ok := o.(*corev1.Service); ok && !service.Spec.PublishNotReadyAddresses {
			for _, port := range service.Spec.Ports {
				ready = append(ready, backend{service.Name, port.Port})
			}
		}
	}

	type rule struct{ BackendRefs []backend }
	_, routes := productionExamples(t)
	rules := decode[struct{ Spec struct{ Rules []rule } }](t, routes[0]).Spec.Rules
	if len(rules) == 0 {
		t.Fatal("the route has no rules")
	}
	for _, r := range rules {
		if len(r.BackendRefs) != 1 || !slices.Contains(ready, r.BackendRefs[0]) {
			t.Errorf("a rule leads to %v, and the operator creates %v", r.BackendRefs, ready)
		}
	}
}

// productionExamples are the YAML blocks of docs/production.md, which are parts of PoSNetworks and an HTTPRoute, and the HTTPRoute of
// docs/desk.md.
func productionExamples(t *testing.T) (specs, routes []string) {
	t.Helper()
	for _, page := range []string{"production.md", "desk.md"} {
		for _, block := range strings.Split(readFile(t, "../../docs/"+page), "```yaml\n")[1:] {
			switch block, _, _ = strings.Cut(block, "```"); {
			case strings.Contains(block, "kind: HTTPRoute\n"):
				routes = append(routes, block)
			case !strings.Contains(block, "pos1…"): // the reader puts an address there
				specs = append(specs, block)
			}
		}
	}
	if len(specs) == 0 || len(routes) != 2 {
		t.Fatalf("the page has %d specs and %d routes, want some specs and two routes", len(specs), len(routes))
	}
	return specs, routes
}

// strictSchema is the schema of one version of a CRD. It refuses unknown fields, as kubectl does.
func strictSchema(t *testing.T, file, version string) *jsonschema.Schema {
	t.Helper()
	type crdVersion struct {
		Name   string
		Schema struct{ OpenAPIV3Schema map[string]any }
	}
	versions := decode[struct {
		Spec struct{ Versions []crdVersion }
	}](t, readFile(t, file)).Spec.Versions
	at := slices.IndexFunc(versions, func(v crdVersion) bool { return v.Name == version })
	if at < 0 {
		t.Fatalf("%s has no version %s", file, version)
	}
	root := versions[at].Schema.OpenAPIV3Schema
	refuseUnknownFields(root)

	compiler := jsonschema.NewCompiler()
	compiler.DefaultDraft(jsonschema.Draft4) // on which OpenAPI 3.0 is based
	if err := compiler.AddResource("crd.json", root); err != nil {
		t.Fatal(err)
	}
	compiled, err := compiler.Compile("crd.json")
	if err != nil {
		t.Fatal(err)
	}
	return compiled
}

func refuseUnknownFields(node any) {
	s, _ := node.(map[string]any)
	if properties, ok := s["properties"].(map[string]any); ok {
		s["additionalProperties"] = false
		for _, property := range properties {
			refuseUnknownFields(property)
		}
	}
	if items, ok := s["items"]; ok {
		refuseUnknownFields(items)
	}
}
