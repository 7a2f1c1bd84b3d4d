// Conditions that a person should know about. The node raises and clears them itself.
import type { Alarm } from '../../protocol/control/node-status.ts';
import type { EventRecorder } from './event-recorder.ts';

export class Alarms {
  readonly #raised = new Set<Alarm>();
  readonly #events: EventRecorder;

  constructor(events: EventRecorder) {
    this.#events = events;
  }

  get list(): readonly Alarm[] {
    return [...this.#raised];
  }

  has(alarm: Alarm): boolean {
    return this.#raised.has(alarm);
  }

  /** True when the alarm was not in this state before. */
  set(alarm: Alarm, isOn: boolean, message: () => string): boolean {
    if (isOn === this.#raised.has(alarm)) return false;
    if (isOn) {
      this.#raised.add(alarm);
      this.#events.record({ type: 'alarmRaised', alarm, message: message() });
    } else {
      this.#raised.delete(alarm);
      this.#events.record({ type: 'alarmCleared', alarm });
    }
    return true;
  }
}
