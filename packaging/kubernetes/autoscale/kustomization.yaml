# A component for your own kustomization: it lets the nodes scale the workloads of their namespace, and discover their pods.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
patches:
  - target: {kind: StatefulSet, name: meridian}
    patch: |
      - {op: add, path: /spec/template/spec/serviceAccountName, value: meridian}
      - {op: replace, path: /spec/template/spec/automountServiceAccountToken, value: true}
