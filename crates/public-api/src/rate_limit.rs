//! Limits a token's requests across all servers, with the generic cell rate algorithm.

use engine::Engine;
use evidence::time::Micros;
use sources::clock::{Clock, is_ahead};
use std::num::NonZeroU32;
use std::time::Duration;
use store::coordination::{Retention, ServerId};

const MINUTE_US: i64 = 60_000_000;
const RETENTION: Retention = Retention::Expiring(Duration::from_secs(60));

/// Counts a request. Over the limit, returns the time until the next one is allowed.
pub(crate) async fn count_request(
    engine: &Engine,
    token_id: &str,
    per_minute: NonZeroU32,
) -> Result<(), Duration> {
    let count =
        |full_at: &mut Micros, _: &[ServerId]| spend(full_at, Clock::system().now(), per_minute);
    let counted = engine.coordination.update(&format!("rate/{token_id}"), RETENTION, count).await;
    // Reading must keep working while the database accepts no writes.
    counted.unwrap_or(Ok(()))
}

/// `full_at` is when the token has its whole allowance again.
fn spend(full_at: &mut Micros, now: Micros, per_minute: NonZeroU32) -> Result<(), Duration> {
    // An allowance returns within a minute, so a later time was noted before the clock was set back.
    if is_ahead(Micros(full_at.0 - MINUTE_US), now) {
        *full_at = now;
    }
    let next = now.max(*full_at).0 + MINUTE_US / i64::from(per_minute.get());
    let excess = next - now.0 - MINUTE_US;
    if excess > 0 {
        return Err(Duration::from_micros(excess.unsigned_abs()));
    }
    *full_at = Micros(next);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_uses_the_allowance_which_then_returns_evenly() {
        let (mut full_at, limit) = (Micros(0), NonZeroU32::new(3).unwrap());
        let waits = [100, 100, 100, 100, 115, 120, 120].map(|secs| {
            spend(&mut full_at, Micros(0).plus_secs(secs), limit).err().map(|wait| wait.as_secs())
        });
        assert_eq!(waits, [None, None, None, Some(20), Some(5), None, Some(20)]);
    }
}
