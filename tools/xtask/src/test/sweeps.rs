//! The files that the group `sweeps` runs before a release, instead of their own groups on every change.
//!
//! A file belongs here if it is slow, and either repeats a job in another setting or tries every case
//! of something whose main path another file covers. `tests/rules/guarantees.rs` reads this list, and
//! checks that every guarantee keeps a test outside it.

use super::groups::Group;

/// The files that one group leaves to `sweeps`. They still run in that group's setting.
pub struct Sweeps {
    pub group: Group,
    pub files: &'static [&'static str],
}

pub const SWEEPS: [Sweeps; 5] = [
    Sweeps {
        group: Group::Api,
        files: &[
            "tests/api/demo-tickets.test.mjs",
            "tests/api/drafted-numbers.test.mjs",
            "tests/api/mcp-clients.test.mjs",
        ],
    },
    Sweeps {
        group: Group::Servers,
        files: &[
            "crates/numbers/tests/numbers/main.rs",
            "crates/scan/tests/scan/main.rs",
            "tests/servers/alert-groups.test.mjs",
            "tests/servers/alert-storms.test.mjs",
            "tests/servers/cluster-crashes.test.mjs",
            "tests/servers/figures.test.mjs",
            "tests/servers/following-costs.test.mjs",
            "tests/servers/kafka-analyses.test.mjs",
            "tests/servers/leadership-dropped-scrapes.test.mjs",
            "tests/servers/leadership-recording.test.mjs",
            "tests/servers/leadership-sources.test.mjs",
            "tests/servers/placement-figures.test.mjs",
            "tests/servers/transfer.test.mjs",
            "tests/servers/verdicts-recordings.test.mjs",
            "tests/servers/shared-storage.test.mjs",
            "tests/servers/small-disk.test.mjs",
            "tests/servers/source-describe.test.mjs",
            "tests/servers/postgres-deployment.test.mjs",
        ],
    },
    Sweeps {
        group: Group::Browser,
        files: &[
            "tests/browser/action-effects.test.mjs",
            "tests/browser/asof.test.mjs",
            "tests/browser/bundles.test.mjs",
            "tests/browser/calculation-limits.test.mjs",
            "tests/browser/changes.test.mjs",
            "tests/browser/charts.test.mjs",
            "tests/browser/checkout.test.mjs",
            "tests/browser/cluster.test.mjs",
            "tests/browser/configuration-commits.test.mjs",
            "tests/browser/controls.test.mjs",
            "tests/browser/forms.test.mjs",
            "tests/browser/markup.test.mjs",
            "tests/browser/mcp-source.test.mjs",
            "tests/browser/pagination.test.mjs",
            "tests/browser/past-alerts.test.mjs",
            "tests/browser/private.test.mjs",
            "tests/browser/query-forms.test.mjs",
            "tests/browser/request-path.test.mjs",
            "tests/browser/tabs.test.mjs",
            "tests/browser/three-people.test.mjs",
            "tests/browser/traps.test.mjs",
        ],
    },
    Sweeps {
        group: Group::Postgres,
        files: &[
            "tests/api/agents-run.test.mjs",
            "tests/api/api-roles.test.mjs",
            "tests/api/api.test.mjs",
            "tests/browser/access.test.mjs",
            "tests/browser/doors.test.mjs",
            "tests/browser/search.test.mjs",
            "tests/servers/mcp.test.mjs",
            "tests/servers/redaction-copies.test.mjs",
        ],
    },
    Sweeps {
        group: Group::Lab,
        files: &[
            "tests/lab/agents.test.mjs",
            "tests/lab/diagnosis.test.mjs",
            "tests/lab/explorer.test.mjs",
            "tests/lab/first-screen.test.mjs",
            "tests/lab/kafka-answers.test.mjs",
            "tests/lab/kql.test.mjs",
            "tests/lab/clinic-logs.test.mjs",
            "tests/lab/settings.test.mjs",
            "tests/lab/shippers.test.mjs",
            "tests/lab/traps.test.mjs",
            "tests/lab/shop/changes-page.test.mjs",
            "tests/lab/shop/explore.test.mjs",
            "tests/lab/shop/logs.test.mjs",
            "tests/lab/shop/patterns.test.mjs",
            "tests/lab/tickets/logs.test.mjs",
        ],
    },
];

pub fn is_sweep(group: Group, file: &str) -> bool {
    SWEEPS.iter().any(|sweeps| sweeps.group == group && sweeps.files.contains(&file))
}
