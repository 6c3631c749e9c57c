//! A person's word that an incident has recovered, where its metric does not show that.

use super::guards::{hidden, maintain_from};
use super::scene::{ONSET, act_on_shop, phases, shop_gauge};
use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{self, Episodes, NoRecovery, Statuses};
use crate::harness::series::steps;
use crate::harness::time::{HOUR, MINUTE, near};
use ledger::rules::episodes::RuleStatus::{Firing, Unconfirmed};

const CONFIRMATION: i64 = 20 * MINUTE;
const RELAPSE: i64 = 2 * HOUR;
const SECOND_REPAIR: i64 = 3 * HOUR;

table! {
    a_confirmation_ends_the_episode: confirm(phases(4.0, 0.0, 4.0)).at_every_age(confirmed()),
    a_confirmation_survives_a_restart: confirm(phases(4.0, 0.0, 4.0))
        .restart_inquest(30 * MINUTE)
        .read(HOUR, confirmed()),
    a_confirmation_ends_an_episode_without_data: act_on_shop(Rule::new("jobs_waiting > 100"))
        .with(shop_gauge("jobs_waiting", phases(Some(5.0), Some(900.0), None)))
        .measure(CONFIRMATION - MINUTE, [NoRecovery])
        .confirm_recovery(CONFIRMATION)
        .read(HOUR, confirmed()),
    a_retracted_confirmation_reopens_the_episode: maintain_from(5 * MINUTE, phases(0.0, 0.4, 0.4))
        .measure(CONFIRMATION - MINUTE, [])
        .confirm_recovery(CONFIRMATION)
        .read(30 * MINUTE, confirmed())
        .retract_confirmation(40 * MINUTE)
        .read(HOUR, hidden()),
    a_confirmation_does_not_end_an_alert_that_fires:
        confirm(phases(4.0, 0.0, 0.0)).read(HOUR, Expect::still_broken(&["no_effect"])),
    a_firing_after_a_confirmation_is_a_new_episode: confirm(relapse()).read(
        RELAPSE + 10 * MINUTE,
        [Statuses(&[Firing]), Episodes { ended: 1, open: 1 }, NoRecovery],
    ),
    a_confirmation_does_not_cover_a_later_episode: confirm(relapse()).read(
        SECOND_REPAIR + 10 * MINUTE,
        [Statuses(&[Unconfirmed]), Episodes { ended: 1, open: 1 }, NoRecovery],
    ),
}

/// The rule compares with the past, so only a person can tell that the workers' return fixed it.
fn confirm(workers: impl Fn(i64) -> f64 + 'static) -> Case {
    act_on_shop(Rule::new("workers < 0.5 * (workers offset 4h)"))
        .with(shop_gauge("workers", workers))
        .measure(CONFIRMATION - MINUTE, [NoRecovery])
        .confirm_recovery(CONFIRMATION)
}

fn confirmed() -> Vec<Expect> {
    Expect::over(near(CONFIRMATION, 0))
}

fn relapse() -> impl Fn(i64) -> f64 {
    steps(4.0, [(ONSET, 0.0), (0, 4.0), (RELAPSE, 0.0), (SECOND_REPAIR, 4.0)])
}
