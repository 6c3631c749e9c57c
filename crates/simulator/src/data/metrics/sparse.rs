//! The scrapes of the lock convoy that the lab loads into a real Prometheus. They are frequent around
//! the experiment and sparse over the ten days, which keeps the export below 60 MB.

use super::families::{brokers, consumers, machines, network, requests};
use super::model::{FIRST, LAST, ONSET_SPAN};
use crate::data::cluster::CONCENTRATED_AT;
use crate::data::drills;
use crate::data::time::{Scrapes, sep};
use crate::store::{Labels, Metadata, Windows, read_label};

/// When the thread dumps of broker A are taken.
const DUMPED_AT: i64 = sep(10, 14, 10);

/// The scrapes of some series.
struct Rule {
    metrics: Vec<&'static str>,
    applies: fn(&Labels) -> bool,
    windows: Windows,
}

impl Rule {
    fn new(metrics: &[Metadata], scrapes: Scrapes) -> Self {
        let metrics = metrics.iter().map(|metric| metric.name).collect();
        Self { metrics, applies: |_| true, windows: to_windows(&scrapes) }
    }

    fn only(self, applies: fn(&Labels) -> bool) -> Self {
        Self { applies, ..self }
    }
}

pub struct Sparse {
    /// The first rule that applies to a series decides.
    rules: Vec<Rule>,
    /// The scrapes of the remaining series, which are the recording rules.
    otherwise: Windows,
}

impl Sparse {
    pub fn new() -> Self {
        let rules = list_broker_rules().into_iter().chain(list_exporter_rules()).collect();
        Self { rules, otherwise: to_windows(&days().with(main())) }
    }

    pub fn choose(&self, labels: &Labels) -> &Windows {
        let metric = read_label(labels, "__name__");
        let mut rules = self.rules.iter();
        let rule = rules.find(|rule| rule.metrics.contains(&metric) && (rule.applies)(labels));
        rule.map_or(&self.otherwise, |rule| &rule.windows)
    }
}

fn list_broker_rules() -> Vec<Rule> {
    let stages = requests::STAGES.map(|(_, metric)| metric);
    let request_path = |scrapes: Scrapes| scrapes.with(compared()).with(drills());
    let with_baseline = || main_coarse().and(sep(2, 13, 30), sep(2, 14, 0), 300);
    vec![
        Rule::new(&[brokers::UP, brokers::LEADER_COUNT], days()),
        Rule::new(
            &[brokers::REQUEST_QUEUE, requests::REQUESTS, requests::ERRORS, requests::MESSAGES],
            request_path(main_fine()),
        ),
        Rule::new(&[brokers::PURGATORY], request_path(main())),
        Rule::new(
            &[
                brokers::UNDER_MIN_ISR,
                brokers::UNDER_REPLICATED,
                brokers::START_TIME,
                requests::LOCAL_TIME_BUCKETS,
            ],
            main(),
        ),
        Rule::new(
            &[brokers::IMBALANCE, brokers::OFFLINE, brokers::FENCED],
            episodes().with(main()),
        ),
        Rule::new(&stages, request_path(episodes().with(main()))).only(|labels| {
            requests::is_quoted(read_label(labels, "__name__"), read_label(labels, "request"))
        }),
        Rule::new(&stages, main_coarse().with(compared()))
            .only(|labels| read_label(labels, "request") == "FetchConsumer"),
        Rule::new(&stages, request_path(main_coarse())),
        Rule::new(&[network::PROCESSOR_IDLE], request_path(main_two_minutes()))
            .only(|labels| read_label(labels, "listener") == network::CLIENT_LISTENER),
        Rule::new(&[network::PROCESSOR_IDLE, brokers::HANDLER_IDLE], with_baseline()),
        Rule::new(&[network::IO_RATIO, network::IO_WAIT_RATIO], main_coarse()),
    ]
}

fn list_exporter_rules() -> Vec<Rule> {
    // There are 37,936 series of lag, so most are scraped only at the start and for the ranking.
    let lag = || at_each(&[FIRST, sep(10, 13, 30)]);
    // There are 4,742 leaders, which are scraped once for each layout and around the ranking.
    let leaders =
        [FIRST, CONCENTRATED_AT, sep(10, 12, 40), DUMPED_AT, sep(10, 15, 30), sep(10, 17, 40)];
    let leaders = at_each(&leaders).and(sep(10, 13, 25), sep(10, 13, 40), 300).and(
        sep(10, 15, 50),
        sep(10, 15, 55),
        300,
    );
    vec![
        Rule::new(&[consumers::BROKER_INFO], main_coarse()),
        Rule::new(&[consumers::LEADER], leaders),
        Rule::new(&[consumers::MEMBERS], days().with(main_fine())),
        // A playbook relates only measurements of one time, and one group is enough for that.
        Rule::new(&[consumers::LAG], lag().with(at_each(&[DUMPED_AT])))
            .only(|labels| read_label(labels, "consumergroup") == "replicator-1"),
        Rule::new(&[consumers::LAG], lag())
            .only(|labels| read_label(labels, "consumergroup").starts_with("replicator-")),
        Rule::new(&[consumers::LAG], lag().and(MAIN_START, MAIN_END, 300)),
        Rule::new(
            &[machines::CONTAINER_CPU, machines::NODE_CPU],
            episodes().and(MAIN_START, MAIN_END, 300),
        ),
        Rule::new(&[machines::REPLICAS], main()),
    ]
}

fn to_windows(scrapes: &Scrapes) -> Windows {
    scrapes.iter().map(|at| at * 1_000..=at * 1_000).collect()
}

fn at_each(times: &[i64]) -> Scrapes {
    times.iter().fold(Scrapes::default(), |scrapes, at| scrapes.and(*at, *at, 1))
}

/// The whole span every five minutes, and the [`onset`].
fn days() -> Scrapes {
    onset().and(FIRST, LAST, 300)
}

/// Start of the frequently scraped period on the day of the experiment.
const MAIN_START: i64 = sep(10, 12, 30);
/// Last sample of that span.
const MAIN_END: i64 = sep(10, 18, 0);

/// 10 September 12:30 to 18:00, every minute.
fn main() -> Scrapes {
    Scrapes::default().and(MAIN_START, MAIN_END, 60)
}

/// 10 September 12:30 to 18:00, every two minutes.
fn main_two_minutes() -> Scrapes {
    Scrapes::default().and(MAIN_START, MAIN_END, 120)
}

/// As [`main()`], and every 15 seconds around the experiment.
fn main_fine() -> Scrapes {
    main().and(sep(10, 17, 35), sep(10, 17, 55), 15)
}

/// 10 September 12:30 to 18:00 every five minutes, and every minute around the experiment.
fn main_coarse() -> Scrapes {
    Scrapes::default().and(MAIN_START, MAIN_END, 300).and(sep(10, 17, 35), sep(10, 17, 55), 60)
}

/// The [`onset`], half an hour of the convoy, and the same time of day before the onset, every minute.
fn compared() -> Scrapes {
    onset().and(sep(2, 13, 30), sep(2, 14, 0), 60).and(sep(10, 13, 30), sep(10, 14, 0), 60)
}

/// Every minute around the onset, which What changed compares with the time before it.
fn onset() -> Scrapes {
    Scrapes::default().and(*ONSET_SPAN.start(), *ONSET_SPAN.end(), 60)
}

/// The drills of 1 September, every two minutes.
fn drills() -> Scrapes {
    Scrapes::default().and(drills::START, drills::END, 120)
}

/// Every five minutes around the onset, the hot topic's move, the two evening episodes, the aborted
/// rebalances and the producer deployment. It includes the [`onset`].
fn episodes() -> Scrapes {
    onset()
        .and(sep(2, 17, 0), sep(2, 19, 0), 300)
        .and(sep(7, 15, 0), sep(7, 18, 30), 300)
        .and(sep(8, 18, 0), sep(8, 22, 0), 300)
        .and(sep(9, 18, 0), sep(9, 22, 0), 300)
        .and(sep(10, 7, 0), MAIN_START, 300)
        .and(sep(11, 7, 30), sep(11, 9, 30), 300)
}
