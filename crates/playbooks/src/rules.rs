//! Exports checks as Prometheus alerting rules.

use super::evaluate::PERIOD_SECS;
use super::{Check, CheckQuery, Playbook};

/// Writes a rule file with one group per playbook. A check that is among `executed` uses that
/// query, which has its source's metric names. Checks without a query are listed in comments.
pub fn alerting_rules(playbooks: &[Playbook], executed: &[CheckQuery<'_>]) -> String {
    let mut out = "groups:\n".to_owned();
    for playbook in playbooks {
        out.push_str(&format!("  - name: inquest-{}\n    rules:\n", playbook.id));
        // A condition such as a version is no reason to alert.
        let conditions: Vec<_> = playbook.checks.iter().flat_map(|check| &check.unless).collect();
        for check in playbook.checks.iter().filter(|check| !conditions.contains(&&check.id)) {
            let query = executed
                .iter()
                .find(|query| query.playbook == playbook.id && query.check == check.id);
            let expression = query.map(|query| query.expression.to_owned());
            out.push_str(&match expression.or_else(|| check.default_expression()) {
                Some(expression) => write_rule(playbook, check, &expression),
                None => format!("      # {} reads files, so it has no rule.\n", check.id),
            });
        }
    }
    out
}

fn write_rule(playbook: &Playbook, check: &Check, expression: &str) -> String {
    let (operator, limit) = check.threshold().comparison();
    let measurement = if check.counter {
        format!("increase(({expression})[{PERIOD_SECS}s:30s])")
    } else {
        format!("({expression})")
    };
    let indented = measurement.replace('\r', "").replace('\n', "\n          ");
    let lines = [
        format!("- alert: {}{}", to_pascal_case(&playbook.id), to_pascal_case(&check.id)),
        "  expr: |".to_owned(),
        format!("    {indented} {operator} {limit}"),
        "  for: 2m".to_owned(),
        "  labels:".to_owned(),
        format!("    severity: {}", if check.key { "warning" } else { "info" }),
        format!("    playbook: {}", quote(&playbook.id)),
        "  annotations:".to_owned(),
        format!(
            "    summary: {}",
            quote(&format!("{} {}", check.title, check.describe_threshold()))
        ),
    ];
    lines.map(|line| format!("      {line}\n")).concat()
}

/// Escapes Go template syntax, then writes a JSON string, which is also valid YAML.
fn quote(text: &str) -> String {
    serde_json::Value::from(text.replace("{{", "{{ `{{` }}")).to_string()
}

fn to_pascal_case(id: &str) -> String {
    let words = id.split('-').filter_map(|word| word.split_at_checked(1));
    words.map(|(first, rest)| first.to_ascii_uppercase() + rest).collect()
}
