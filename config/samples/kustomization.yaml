apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- demo.yaml
- join.yaml
- original-demo.yaml
- original-roles.yaml
