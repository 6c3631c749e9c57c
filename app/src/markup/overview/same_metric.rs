//! Keeps the first screen from giving two worst values, or two baselines, for one quantity.
//!
//! A scan samples the alert's metric at other times and over other ranges than the rule does. Where
//! their figures would compete, the lead refers to the alert's row instead.

use evidence::display::format_value;
use evidence::query::scanner;
use evidence::telemetry::POD_SUFFIX;
use ledger::model::state::State;
use service_types::alerts::{AlertChart, Present};
use service_types::changes::{OrderOfEvents, Signal};

const REFERENCE: &str = "as in the alert above";

/// `live` is the reading that the axis shows. Without one, or after a recovery, the axis gives a worst
/// value. Otherwise it gives only the present value and the normal one.
pub(super) fn defer_to_alert(
    order: &mut OrderOfEvents,
    state: &State,
    chart: &AlertChart,
    live: Option<&Present>,
) {
    let Some(run) = chart.evidence.and_then(|id| state.find_run(id)) else { return };
    let agrees = |signal: &Signal| {
        live.filter(|present| present.find_recovery().is_none()).is_some_and(|present| {
            let normal = present.normal.map(|normal| format_value(normal, &present.unit));
            normal.is_none_or(|normal| normal == signal.shift.before_text)
        })
    };
    for answer in order.moved.iter_mut().chain(&mut order.failing) {
        if let Some(signal) = answer.chart.as_ref().filter(|_| !answer.figures.is_empty())
            && is_measured_by(signal, run.query.ask.text(), &chart.unit)
            && !agrees(signal)
            && let Some(name) = answer.title.strip_suffix(&answer.figures)
        {
            answer.title = format!("{name}{REFERENCE}");
            REFERENCE.clone_into(&mut answer.figures);
        }
    }
}

/// Whether `query` reads the signal's metric for its service. One counter gives both a rate and a
/// share of errors, which the `unit` tells apart.
fn is_measured_by(signal: &Signal, query: &str, unit: &str) -> bool {
    let has = |text: &str| scanner::promql(query).any(|token| token.text.trim_matches('"') == text);
    let selects_pods = query.contains(&format!("\"{}{POD_SUFFIX}", signal.service));
    has(&signal.shift.name)
        && (has(&signal.service) || selects_pods || signal.instance.as_deref().is_some_and(has))
        && signal.callee.as_deref().is_none_or(has)
        && signal.is_share == matches!(unit, "ratio" | "%")
}

#[cfg(test)]
mod tests {
    use super::{Signal, is_measured_by};
    use service_types::changes::{MetricShift, SignalKind};

    #[test]
    fn another_service_metric_or_unit_is_another_quantity() {
        let shift = MetricShift { name: "depth".to_owned(), ..MetricShift::default() };
        let signal = Signal::new("mail", SignalKind::Gauge, shift);
        assert!(is_measured_by(&signal, r#"max(depth{job="mail"})"#, ""));
        assert!(!is_measured_by(&signal, r#"depth{job="mailer"}"#, ""));
        assert!(!is_measured_by(&signal, r#"depth_max{job="mail"}"#, ""));
        assert!(!is_measured_by(&signal, r#"depth{job="mail"} / size"#, "ratio"));
    }
}
