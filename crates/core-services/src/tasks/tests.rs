use super::*;
use evidence::time::Micros;
use std::future::pending;
use std::sync::atomic::{AtomicUsize, Ordering};

const HOUR: Duration = Duration::from_secs(3_600);

#[tokio::test]
async fn a_task_counts_until_it_returns_panics_or_is_aborted() {
    let tasks = Tasks::default();
    let returning = tasks.spawn("work", async { 7 });
    let panicking: Task<()> = tasks.spawn("work", async { panic!("on purpose") });
    let hanging = tasks.spawn("work", pending::<()>());
    assert_eq!(tasks.count()["work"].running, 3);

    hanging.abort();
    assert_eq!(returning.await.unwrap(), 7);
    assert!(panicking.await.unwrap_err().is_panic());
    assert!(hanging.await.unwrap_err().is_cancelled());
    assert_eq!(tasks.count()["work"], TaskCount::default());
}

#[tokio::test]
async fn settling_waits_for_a_due_round_and_the_task_that_it_starts() {
    let time = ManualTime::starting_at(Micros(0));
    let finished = Arc::new(AtomicUsize::new(0));
    let (tasks, counter) = (time.tasks.clone(), finished.clone());
    let rounds = Rounds::new(&tasks, "hourly", HOUR);
    let hourly = async move {
        loop {
            let counter = counter.clone();
            tasks.spawn("work", spawn_blocking(move || counter.fetch_add(1, Ordering::SeqCst)));
            rounds.wait().await;
        }
    };
    let loops = Loops::start([hourly.boxed()]);
    for (jump, due, total) in
        [(Duration::ZERO, 0, 1), (HOUR / 2, 0, 1), (HOUR / 2, 1, 2), (9 * HOUR, 1, 3)]
    {
        time.advance(jump);
        assert_eq!(time.tasks.count()["hourly"].due, due);
        time.settle().await;
        assert_eq!(finished.load(Ordering::SeqCst), total);
    }
    assert_eq!(time.clock().now(), Micros::from_secs(36_000));

    loops.stop().await;
    time.advance(HOUR);
    assert_eq!(time.tasks.count()["hourly"], TaskCount::default());
}

#[tokio::test]
async fn a_shutdown_waits_only_for_drained_tasks_and_only_until_its_limit() {
    let time = ManualTime::starting_at(Micros(0));
    time.tasks.spawn("other", pending::<()>());
    assert!(time.tasks.drain(HOUR).await.is_ok());

    time.tasks.spawn_drained("query", pending::<()>());
    let mut draining = Box::pin(time.tasks.drain(HOUR));
    assert!(draining.as_mut().now_or_never().is_none());
    time.advance(HOUR);
    assert!(draining.await.is_err());
}
