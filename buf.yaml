# For editors, and for programmers who generate a client with buf. The project itself uses tools/protogen.
version: v2
modules:
  - path: proto
    excludes:
      - proto/third_party
  - path: proto/third_party
