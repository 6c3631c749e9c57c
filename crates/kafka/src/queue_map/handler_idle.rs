//! Lets a source compute the idle share of the request handlers, by the rules with which the request
//! path reads it from samples.

use super::metric::{
    IdleKind, MAX_IDLE_GAUGE, classify_idle_gauge, fold_bean, is_handler_idle, is_of_broker_pool,
};

const BEAN: &str = "RequestHandlerAvgIdlePercent";

/// A metric that holds the idle time of the request handlers.
#[derive(Clone, Debug)]
pub struct HandlerIdleMetric {
    name: String,
    /// The name in lower case, with the bean folded in.
    full_name: String,
    has_bean_label: bool,
}

impl HandlerIdleMetric {
    /// The most precise one among the names of a source's metrics.
    pub fn choose<'a>(names: impl Iterator<Item = &'a str>) -> Option<Self> {
        names.filter_map(Self::recognise).min_by_key(|metric| {
            let kind = metric.guess_kind();
            (kind == IdleKind::UnknownAverage, !is_of_broker_pool(&metric.full_name), kind)
        })
    }

    fn recognise(name: &str) -> Option<Self> {
        let mut full_name = name.to_ascii_lowercase();
        let has_bean_label =
            full_name.rsplit('_').nth(1).is_some_and(|kind| kind.ends_with("requesthandlerpool"))
                && !is_handler_idle(&full_name);
        if has_bean_label {
            full_name = fold_bean(full_name, &BEAN.to_ascii_lowercase());
        }
        is_handler_idle(&full_name).then(|| Self {
            name: name.to_owned(),
            full_name,
            has_bean_label,
        })
    }

    fn guess_kind(&self) -> IdleKind {
        if self.full_name.trim_end_matches("_total").ends_with("_count") {
            IdleKind::Nanoseconds
        } else {
            classify_idle_gauge(&self.full_name)
        }
    }

    /// The name as the source spells it.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The matcher that selects the idle time among the metric's series. It may be empty.
    pub fn write_matcher(&self) -> String {
        if self.has_bean_label { format!("name=\"{BEAN}\"") } else { String::new() }
    }

    /// PromQL for the idle share of the series of `selector`, whose current values `latest` gives.
    pub fn write_share(&self, selector: &str, latest: &str, range_secs: i64) -> String {
        if self.full_name.ends_with("rate") {
            return latest.to_owned();
        }
        // `rate` would count the time for which a restarted broker was down as busy.
        let counted = format!("irate({selector}[{range_secs}s]) / 1e9");
        if self.guess_kind() == IdleKind::Nanoseconds {
            return format!("({counted})");
        }
        // Exporters give the other names to the counter or to an average, so the magnitude decides.
        format!("(({counted} and {latest} > {MAX_IDLE_GAUGE}) or {latest} <= {MAX_IDLE_GAUGE})")
    }
}
