/** The systemd units that `mesh init --service` installs. A test checks that they match the files in `deploy/`. */

export const UNITS = {
  meshwork: `# One node for each instance (docs/how-to/deploy.md#systemd). Its options are in /etc/meshwork/INSTANCE.env. With a ticket in it, only root may read the file.
[Unit]
Description=meshwork node %i
Wants=network-online.target
After=network-online.target

[Service]
Type=notify
NotifyAccess=all
EnvironmentFile=/etc/meshwork/%i.env
Environment=MESH_DATA_DIR=%S/meshwork/%i
# The node must not take a mesh.env or an authority's file that happens to be in /.
Environment=MESH_CONFIG=off
WorkingDirectory=%S/meshwork/%i
StateDirectory=meshwork/%i
StateDirectoryMode=0700
ExecStart=/usr/bin/env mesh node
Restart=on-failure
RestartSec=2
TimeoutStartSec=60
TimeoutStopSec=20
DynamicUser=yes
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes

[Install]
WantedBy=multi-user.target
`,
  "meshwork-console": `# A console with its own node for each instance (docs/how-to/deploy.md#systemd). Its options are in /etc/meshwork/INSTANCE.console.env.
[Unit]
Description=meshwork console %i
Wants=network-online.target
# The console does not require the node, because it has to report the node's death.
After=network-online.target meshwork@%i.service

[Service]
Type=notify
NotifyAccess=all
EnvironmentFile=/etc/meshwork/%i.console.env
# The console must not take a mesh.env or an authority's file that happens to be in /.
Environment=MESH_CONFIG=off
WorkingDirectory=%S/meshwork/%i.console
StateDirectory=meshwork/%i.console
StateDirectoryMode=0700
ExecStart=/usr/bin/env mesh console --data-dir %S/meshwork/%i.console
Restart=on-failure
RestartSec=2
TimeoutStopSec=20
DynamicUser=yes
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes

[Install]
WantedBy=multi-user.target
`,
} as const;
