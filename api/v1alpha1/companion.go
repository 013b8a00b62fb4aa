package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
)

// CompanionTemplate adds to a pod that runs beside the nodes. The operator's own labels and variables take precedence.
type CompanionTemplate struct {
	// labels to add.
	// +kubebuilder:validation:MaxProperties=32
	Labels map[string]string `json:"labels,omitempty"`

	// annotations to add, such as those of a service mesh.
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`

	// env are further environment variables, such as HTTPS_PROXY.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	Env []EnvVar `json:"env,omitempty"`

	// resources replace the operator's requests and limits. Those that are not named keep their defaults.
	Resources *CompanionResources `json:"resources,omitempty"`
}

// CompanionResources are the requests and limits of a pod that runs beside the nodes.
type CompanionResources struct {
	// requests of the pod. A request above the default limit raises that limit.
	// +kubebuilder:validation:MaxProperties=16
	Requests map[string]resource.Quantity `json:"requests,omitempty"`

	// limits of the pod. A limit below the default request lowers that request. "0" means no limit.
	// +kubebuilder:validation:MaxProperties=16
	Limits map[string]resource.Quantity `json:"limits,omitempty"`
}

// CompanionStorage is the volume of a pod that runs beside the nodes. The field of this type names the defaults.
type CompanionStorage struct {
	// size of the volume.
	Size *resource.Quantity `json:"size,omitempty"`

	// storageClassName of the volume.
	// +kubebuilder:validation:MaxLength=253
	StorageClassName *string `json:"storageClassName,omitempty"`
}
